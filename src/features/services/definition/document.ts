import type { CompareSettings } from '../../../history/trial-events.js';
import type { ClusterDocument } from '../../clusters/definition/document.js';

/** The content of a system file. Only a JavaScript file can use the functions. See docs/own-system.md. */
export interface ServiceDocument extends ClusterDocument {
  compare?: boolean | CompareSettings;
}
