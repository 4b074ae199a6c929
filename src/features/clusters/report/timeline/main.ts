import { lowerBoundOnAxis } from '../../../../report/html/timeline/axis.js';
import { history, showLog, views } from '../../../../report/html/timeline/main.js';
import { createTrafficList } from './traffic-list.js';

// The build finds this file by its path, and appends it to the script of every page (tools/build/bundle.ts).
if (history.traffic !== undefined)
  createTrafficList(history, history.traffic, ({ index, start }) => {
    views.revealExchange(index);
    showLog(Math.min(lowerBoundOnAxis(history.time, start), history.length - 1), start);
  });
