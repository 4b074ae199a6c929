/**
 * Finds what an author meant by a word that the scenario language lacks. The word is split and stemmed, so `initial_balances`
 * equals `initialBalance`. Each part then counts most if it is in a topic's name, less if it is a synonym of such a word, and least if
 * it is only in the description.
 */
import { WORD_SYNONYMS } from './synonyms.js';

export interface Searchable {
  name: string;
  description: string;
}

export interface SearchHit<T> {
  topic: T;
  score: number;
  /** True if the topic's name or a synonym matched, rather than only its description. */
  isByName: boolean;
  /** True if that holds for every part of the word. */
  isComplete: boolean;
}

const WEIGHTS = { name: 3, synonym: 2.5, description: 1 };
/** A word that more descriptions share says too little about any of them. */
const MAX_DESCRIPTIONS = 3;
/** At least half of the parts must match by name, or all of them by description. */
const MIN_RELEVANCE = 1;
/** Makes `serializable` equal to `serializability`, and keeps `transfer` apart from `transaction`. */
const STEM_LENGTH = 6;

/** Returns the topic that matches best. `bonusOf` decides between similar matches, and after it the order of the topics. */
export function findBestTopic<T extends Searchable>(
  query: string,
  topics: readonly T[],
  bonusOf: (topic: T) => number = () => 0,
): SearchHit<T> | undefined {
  const stems = listStems(query);
  const meanings = stems.map(listMeanings);
  const descriptions = topics.map(({ description }) => stemsOfTopicText(description));
  const rare = stems.filter((stem) => descriptions.filter((one) => one.includes(stem)).length <= MAX_DESCRIPTIONS);
  const hits = topics.flatMap((topic, i) => {
    const name = stemsOfTopicText(topic.name);
    const weights = stems.map((stem, part) => {
      if (name.includes(stem)) return WEIGHTS.name;
      if (meanings[part]!.some((meaning) => name.includes(meaning))) return WEIGHTS.synonym;
      return rare.includes(stem) && descriptions[i]!.includes(stem) ? WEIGHTS.description : 0;
    });
    const relevance = weights.reduce((sum, weight) => sum + weight, 0) / stems.length;
    if (!(relevance >= MIN_RELEVANCE)) return [];
    const matchedParts = weights.filter((weight) => weight >= WEIGHTS.synonym).length;
    const coverage = Math.min(1, matchedParts / name.length);
    const isByName = relevance > WEIGHTS.description && matchedParts > 0;
    return [
      { topic, score: relevance + coverage + bonusOf(topic), isByName, isComplete: matchedParts === stems.length },
    ];
  });
  return hits.toSorted((a, b) => b.score - a.score)[0];
}

/** Each error searches the same names and descriptions. */
const stemsByText = new Map<string, string[]>();

function stemsOfTopicText(text: string): string[] {
  if (!stemsByText.has(text)) stemsByText.set(text, listStems(text));
  return stemsByText.get(text)!;
}

export function listStems(text: string): string[] {
  const words = text.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase();
  return [...new Set(words.match(/[a-z]+/g)?.map(stemOf))];
}

function stemOf(word: string): string {
  return word.replace(/(?<=...)(ing|ed|es|s|e)$/, '').slice(0, STEM_LENGTH);
}

const SYNONYM_STEMS = Object.entries(WORD_SYNONYMS).map(([ours, theirs]) => ({
  meaning: stemOf(ours),
  stems: listStems(theirs),
}));

/** Returns the stems of our words for which `stem` is a synonym. */
export function listMeanings(stem: string): string[] {
  return SYNONYM_STEMS.filter(({ stems }) => stems.includes(stem)).map(({ meaning }) => meaning);
}
