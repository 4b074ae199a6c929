import type { Violation } from '../../checkers/base/verdict.js';
import type { CapturedTraffic, TrafficExchange } from '../history/exchange.js';
import type { Header } from '../history/header.js';
import type { History } from '../history/history.js';
import type { Story } from './explanation/select-events.js';
import type { ExplanationStep } from './explanation/step.js';
import type { PackedTraffic } from './html/packed-format.js';
import type { NodeLog } from './node-log.js';
import type { Report, ReportSection } from './report.js';
import type { TextLayout } from './terminal/layout.js';

/**
 * What a feature adds to reports. It is chosen by the header, so it also serves stored histories. Every explainer that applies
 * adds its sections. For each other job, the last one that has the method does it, and may call that of an earlier feature.
 */
export interface Explainer {
  name: string;
  appliesTo(header: Header): boolean;
  listSections?(history: History): ReportSection[];
  /** Lists the logs in a run's folder that belong to no process of the history. Their paths are relative to that folder. */
  listLogs?(folder: string, history: History): Omit<NodeLog, 'read'>[];
  traffic?: {
    /** Returns undefined if the run's folder has none that can be read. */
    read(folder: string): CapturedTraffic | undefined;
    /** Returns the indexes of handshakes and idle polls. */
    findRoutine(exchanges: readonly TrafficExchange[]): ReadonlySet<number>;
  };
  /** `story` has the events that would be shown otherwise. */
  narrate?(violation: Violation, story: Story, run: RunRecord): Narration;
  renderPageParts?(page: PageContent): PageParts;
  /** Reads the violations whose `details` are of this kind. A report may lack its history, so the header is not asked. */
  details?: {
    kind: string;
    format(violation: Violation, layout: TextLayout): DetailLines;
    nameData(violation: Violation): FindingData;
  };
}

/** What a run has left behind. */
export interface RunRecord {
  history: History;
  logs: readonly NodeLog[];
  traffic: CapturedTraffic | undefined;
}

/** The material from which the steps of an explanation are made. */
export interface Narration {
  story: Story;
  exchanges: ExplanationStep[];
  /** Further steps, such as lines of logs, which are placed by their time. */
  asides: ExplanationStep[];
  /** Returns the final relevance of a step, which competes with all others for room. */
  rate(step: ExplanationStep): number;
}

export interface PageContent extends RunRecord {
  report: Report;
  /** The violation at which the page opens. */
  opening: Violation | undefined;
  /** The first violation of each cause. */
  leading: readonly Violation[];
  /** The indexes of the exchanges that their explanations cite. */
  cited: ReadonlySet<number>;
  /** The time at which the page opens. */
  focusTime: number;
  /** Whether the page has only one violation, for sharing. */
  isExcerpt: boolean;
}

export interface PageParts {
  /** HTML for the view that precedes the diagram, and a name for that view. */
  summary?: string;
  summaryName?: string;
  /** A view that follows the timeline. `id` is that of its outermost element. */
  view?: { id: string; name: string; html: string };
  /** For the page's script. */
  traffic?: PackedTraffic;
}

export interface DetailLines {
  /** They follow the summary. */
  evidence: string[];
  /** What the user can do about the violation. The lines are never wrapped, so they can be copied. */
  choices: string[];
}

/** The finding of a violation, once for each piece of data in which it shows, as a baseline lists it. */
export interface FindingData {
  all: string[];
  /** Those that the violation itself shows. */
  reported: string[];
}

export const EXPLAINERS: Readonly<Record<string, Explainer>> = {};

export function listExplainers({ header }: History): Explainer[] {
  return Object.values(EXPLAINERS).filter((one) => one.appliesTo(header));
}

export function findExplainerJob<Job extends keyof Explainer>(history: History, job: Job): Explainer[Job] | undefined {
  return listExplainers(history).findLast((one) => one[job] !== undefined)?.[job];
}

export function listHistorySections(history: History): ReportSection[] {
  return listExplainers(history).flatMap((one) => one.listSections?.(history) ?? []);
}

function findDetailReader(violation: Violation): Explainer['details'] {
  return Object.values(EXPLAINERS).find(({ details }) => details && details.kind === violation.details?.kind)?.details;
}

/** Returns undefined unless a feature reads the details of this violation. */
export function formatDetailLines(violation: Violation, layout: TextLayout): DetailLines | undefined {
  return findDetailReader(violation)?.format(violation, layout);
}

export function nameFindingData(violation: Violation): FindingData | undefined {
  return findDetailReader(violation)?.nameData(violation);
}
