import type { Feature } from '../../feature.js';
import { FOREIGN_FORMATS } from './formats/formats.js';

export const logsFeature: Feature = {
  name: 'logs',
  commands: [
    {
      name: 'verify',
      position: 140,
      summary: 'verify a certificate against its history',
      load: async () => (await import('./verify-command.js')).addVerifyCommand,
    },
  ],
  formats: FOREIGN_FORMATS,
};
