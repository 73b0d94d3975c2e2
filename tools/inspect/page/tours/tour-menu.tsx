/** The list of tours: first the guided ones in the order of the paper, then all other scenarios. */

import './tour-menu.css';
import { guidedTours, tourTitles } from '../../playground/tour-titles.ts';
import { Button } from '../button.tsx';
import { startTour } from '../sources/open.ts';
import { scenarioNames } from '../sources/tour-list.ts';
import { source } from '../view-state.ts';
import { solvedTours } from './tour-state.ts';

export const TourMenu = () => (
  <>
    <h2>Guided tours</h2>
    <p class="quiet">Each shows one idea of Raft on a running cluster. Begin with the first.</p>
    <Tours names={guidedTours} />
    <details>
      <summary>More scenarios</summary>
      <Tours names={scenarioNames.filter((name) => !guidedTours.includes(name))} />
    </details>
  </>
);

const Tours = ({ names }: { readonly names: readonly string[] }) => (
  <ol>
    {names.map((name) => (
      <li key={name}>
        <Button
          class="bare"
          data-tour={name}
          aria-current={name === source.value?.tour?.name}
          popovertarget="tours"
          onClick={() => startTour(name)}
        >
          {tourTitles[name] ?? name.replaceAll('-', ' ')}
          {solvedTours.value.includes(name) && <span title="You have solved its task"> ✓</span>}
        </Button>
      </li>
    ))}
  </ol>
);
