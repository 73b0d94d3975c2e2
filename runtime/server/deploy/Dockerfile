# In the root of a checkout: docker build -f runtime/server/deploy/Dockerfile -t raftchart .
FROM node:24-slim AS build
WORKDIR /build
COPY . .
RUN npm ci && npx tsc -b tools \
  && node tools/build/bundle-library.mjs && node tools/build/bundle-serve.mjs && npm prune --omit=dev

FROM node:24-slim AS program
WORKDIR /opt/raftchart
COPY --from=build /build/package.json ./
COPY --from=build /build/node_modules node_modules
COPY --from=build /build/dist dist
RUN ln -s /opt/raftchart/dist/tools/command-line/main.js /usr/local/bin/raftchart \
  && chmod +x dist/tools/command-line/main.js

# With --target etcd: the image for kubeadm. Its pod runs `etcd`, and only root can read its keys and data.
FROM program AS etcd
COPY --from=build /build/runtime/server/deploy/etcd /usr/local/bin/etcd
RUN chmod +x /usr/local/bin/etcd
CMD ["etcd"]

FROM program
RUN mkdir /data && chown node:node /data
USER node
VOLUME /data
EXPOSE 2379 2380
# Flags, a config file, and RAFTCHART_… and ETCD_… variables all override these.
ENV RAFTCHART_DEFAULT_DATA_DIR=/data/raftchart \
  RAFTCHART_DEFAULT_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
  RAFTCHART_DEFAULT_LISTEN_PEER_URLS=http://0.0.0.0:2380
ENTRYPOINT ["raftchart"]
CMD ["serve"]
