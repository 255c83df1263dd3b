// The one list of screens. Routing, navigation, keyboard shortcuts and icons are derived from it,
// so a new screen is a file screens/NAME.js and one entry here.
import { html } from 'lit';
import { simulates, smallFleet } from './core/fleet.js';
import { maySubmit, myName, seesAll } from './core/roles.js';
import { periodStart } from './core/usage.js';
import { quoted } from './core/format.js';

/** @import { Screen } from 'types/screens.js' */

/** @type {Screen[]} */
export const SCREENS = [
  {
    name: 'home',
    title: 'My work',
    key: 'm',
    help: 'my work',
    daily: true,
    view: () => html`<home-screen></home-screen>`,
    topics: () => [],
    cli: () => jobsCommand({ state: 'active', user: myName() }),
    icon: 'M2.5 7.5L8 2.5l5.5 5v6h-11zM6.5 13.5v-4h3v4',
  },
  {
    name: 'overview',
    title: 'Overview',
    key: 'o',
    view: () => html`<overview-screen></overview-screen>`,
    topics: () => [...(smallFleet() ? ['nodes'] : []), 'events', 'heatmap'],
    cli: () => 'stoker status',
    icon: 'M2 13V8m4 5V3m4 10V6m4 7V9',
  },
  {
    name: 'jobs',
    title: 'Jobs',
    key: 'j',
    daily: true,
    view: () => html`<jobs-screen></jobs-screen>`,
    topics: () => ['jobs'],
    cli: (_, filters) => jobsCommand(filters),
    icon: 'M2.5 4h11M2.5 8h11M2.5 12h7',
  },
  {
    name: 'job',
    title: 'Job',
    parent: 'jobs',
    view: (id) => html`<job-screen .jobId=${id}></job-screen>`,
    topics: (id) => (/^\d+$/.test(id) ? [`job:${id}`] : []),
    cli: (id) => `stoker job ${id}`,
  },
  {
    name: 'compare',
    title: 'Compare',
    parent: 'jobs',
    view: () => html`<compare-screen></compare-screen>`,
    topics: () => [],
    cli: () => '',
  },
  {
    name: 'submit',
    title: 'Submit a job',
    parent: 'jobs',
    view: (id) => html`<submit-screen .from=${id}></submit-screen>`,
    topics: () => [],
    cli: () => 'stoker submit job.yaml',
  },
  {
    name: 'services',
    title: 'Services',
    key: 'v',
    daily: true,
    view: () => html`<services-screen></services-screen>`,
    topics: () => [],
    cli: (_, { open }) => (/^[\w.-]+$/.test(open ?? '') ? `stoker service show ${open}` : 'stoker services'),
    icon: 'M2 8h4m0 0l3-4.5h5M6 8h8M6 8l3 4.5h5',
  },
  {
    name: 'workflows',
    title: 'Workflows',
    key: 'p',
    daily: true,
    view: (id) => html`<workflows-screen .runId=${id}></workflows-screen>`,
    topics: () => [],
    cli: (id) => (/^w\d+$/.test(id) ? `stoker workflow ${id}` : 'stoker workflows'),
    icon: 'M2.5 2.5h4v4h-4zM9.5 9.5h4v4h-4zM4.5 6.5v5h5',
  },
  {
    name: 'schedules',
    title: 'Schedules',
    key: 'd',
    daily: true,
    view: () => html`<schedules-screen></schedules-screen>`,
    topics: () => [],
    cli: () => 'stoker schedule list',
    icon: 'M8 14a6 6 0 100-12 6 6 0 000 12zM8 5v3l2 1.5',
  },
  {
    name: 'results',
    title: 'Results',
    key: 'l',
    daily: true,
    offered: maySubmit,
    view: (name) => html`<results-screen .name=${name}></results-screen>`,
    topics: () => [],
    cli: (name, { owner }) => (name ? `stoker result ${quoted(owner ? `${owner}/${name}` : name)}` : 'stoker results'),
    icon: 'M8 1.5l5.5 3v7l-5.5 3-5.5-3v-7zM2.5 4.5L8 7.5l5.5-3M8 7.5v7',
  },
  {
    name: 'nodes',
    title: 'Nodes',
    key: 'n',
    view: () => html`<nodes-screen></nodes-screen>`,
    topics: () => [],
    cli: () => 'stoker nodes',
    icon: 'M2.5 3h11v4h-11zM2.5 9h11v4h-11zM5 5h.01M5 11h.01',
  },
  {
    name: 'gpus',
    title: 'GPUs',
    key: 'h',
    help: 'GPUs',
    daily: true,
    view: () => html`<gpus-screen></gpus-screen>`,
    topics: () => ['heatmap'],
    cli: () => 'stoker gpus',
    icon: 'M4.5 4.5h7v7h-7zM6.5 2v2.5M9.5 2v2.5M6.5 11.5V14M9.5 11.5V14M2 6.5h2.5M2 9.5h2.5M11.5 6.5H14M11.5 9.5H14',
  },
  {
    name: 'queues',
    title: 'Queues',
    key: 'q',
    daily: true,
    view: () => html`<queues-screen></queues-screen>`,
    topics: () => [],
    cli: () => 'stoker queues',
    icon: 'M2.5 3.5h11M4 8h8M5.5 12.5h5',
  },
  {
    name: 'reservations',
    title: 'Reservations',
    key: 'r',
    view: () => html`<reservations-screen></reservations-screen>`,
    topics: () => [],
    cli: () => 'stoker reservation list',
    icon: 'M2.5 3.5h11v10h-11zM2.5 6.5h11M5.5 2v3M10.5 2v3',
  },
  {
    name: 'users',
    title: 'Users',
    key: 'u',
    view: () => html`<users-screen></users-screen>`,
    topics: () => [],
    cli: () => 'stoker users',
    icon: 'M8 8a2.8 2.8 0 100-5.6A2.8 2.8 0 008 8zM2.5 14a5.5 4 0 0111 0',
  },
  {
    name: 'cost',
    title: 'Cost',
    key: 'c',
    daily: true,
    view: () => html`<cost-screen></cost-screen>`,
    topics: () => [],
    cli: (_, { by, step }) =>
      `stoker usage --by ${by === 'user' || by === 'gpu-type' ? by : 'queue'} --since ${periodStart(step === 'day' || step === 'month' ? step : 'hour').toISOString()}`,
    icon: 'M8 1.5v13M11 4.5H6.8a1.8 1.8 0 000 3.5h2.4a1.8 1.8 0 010 3.5H4.5',
  },
  {
    name: 'whatif',
    title: 'What-if',
    key: 'w',
    offered: seesAll,
    help: 'what-if',
    view: () => html`<whatif-screen></whatif-screen>`,
    topics: () => [],
    cli: () => 'stoker whatif',
    icon: 'M2 8h4l4-4.5h4M6 8l4 4.5h4M12 1.5l2 2-2 2M12 10.5l2 2-2 2',
  },
  {
    name: 'health',
    title: 'Health',
    key: 'e',
    view: () => html`<health-screen></health-screen>`,
    topics: () => [],
    cli: (_, { open }) => `stoker health ${/^\w[\w.-]*$/.test(open ?? '') ? open : ''}`.trim(),
    icon: 'M1.5 8.5h3l2-5 3 9 2-4h3',
  },
  {
    name: 'faults',
    title: 'Faults',
    key: 'f',
    view: () => html`<faults-screen></faults-screen>`,
    topics: () => ['faults', 'events'],
    cli: () => 'stoker fault list',
    icon: 'M9 1.5L3 9h4.2L6.5 14.5 13 6.5H8.6z',
  },
  {
    name: 'simulator',
    title: 'Simulator',
    key: 's',
    offered: simulates,
    view: () => html`<simulator-screen></simulator-screen>`,
    topics: () => ['events'],
    cli: () => 'stoker sim status',
    icon: 'M2.5 5h6m3 0h2M2.5 11h2m3 0h6M10 3.5v3M6 9.5v3',
  },
];

export const navigation = () => SCREENS.filter((screen) => screen.key && (screen.offered?.() ?? true));

/** @param {string} name */
export const screenNamed = (name) => SCREENS.find((screen) => screen.name === name);

/**
 * Returns the filters as flags, quoted where a shell would misread a value.
 * @param {Record<string, string>} filters
 */
function jobsCommand({ state, queue, realm, user, q, since }) {
  const flags = [
    ['--state', state === 'active' ? '' : state],
    ['--queue', queue],
    ['--realm', realm],
    ['--user', user],
    ['--grep', q],
    ['--since', since],
  ];
  const words = flags.map(([flag, value]) => (value ? `${flag} ${quoted(value)}` : ''));
  return ['stoker jobs', state ? '' : '--all', ...words].filter(Boolean).join(' ');
}
