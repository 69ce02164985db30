import { svg } from './dom.js';

const CIRCLE = 'M12 3a9 9 0 1 0 0 18a9 9 0 0 0 0-18';

// Outlines on a grid of 24 by 24.
const PATHS = {
  overview: 'M3 12h4l3-8 4 16 3-8h4',
  key: 'M8 11a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9M11.3 12.3L20 3.5M16.5 7l3 3',
  file: 'M6 3h8l5 5v13H6zM14 3v5h5',
  collection: 'M8 4C5 4 7 11 4 12c3 1 1 8 4 8M16 4c3 0 1 7 4 8c-3 1-1 8-4 8M10 12h.01M14 12h.01',
  folder: 'M3 5h7l2 3h9v11H3z',
  watch: 'M2 12c5-9 15-9 20 0c-5 9-15 9-20 0M12 9.5a2.5 2.5 0 1 0 0 5a2.5 2.5 0 0 0 0-5',
  lock: 'M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4',
  queue: 'M4 6h16M4 12h16M4 18h8M17 15l3 3-3 3',
  service: 'M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM12 9v3M6 15v-3h12v3',
  keyspace: 'M12 3l9 5-9 5-9-5zM3 12.5l9 5 9-5M3 16.5l9 5 9-5',
  datacenter: 'M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01',
  backup: 'M3 4h18v5H3zM5 9v11h14V9M10 13h4',
  access: 'M12 3l8 3v6c0 4-3 7.5-8 9c-5-1.5-8-5-8-9V6z',
  theme: `${CIRCLE}M12 3v18M12 8h7M12 12h9M12 16h7`,
  user: 'M12 4a4 4 0 1 0 0 8a4 4 0 0 0 0-8M4 21c1-8 15-8 16 0',
  good: `${CIRCLE}M8 12.5l3 3 5-6`,
  info: `${CIRCLE}M12 11v5M12 8h.01`,
  warning: 'M12 3.5l10 17H2zM12 10v4.5M12 17.5h.01',
  critical: `${CIRCLE}M9 9l6 6M15 9l-6 6`,
  unknown: `${CIRCLE}M8 12h8`,
};

export const icon = name => svg('svg.icon', { viewBox: '0 0 24 24', 'aria-hidden': 'true' }, svg('path', { d: PATHS[name] }));
