/**
 * For `route: sticky`: the node to contact in each cluster. All clients share it, because in shard-bank every contacted
 * node takes over the leadership. A cluster is given as its nodes in cyclic order, starting anywhere.
 */
export interface StickyContacts {
  /** Returns the cluster's contact, or its first node if none has been set. */
  contactIn(cluster: readonly string[]): string;
  setContact(cluster: readonly string[], node: string): void;
  /** Notes that the node served a request. */
  heardFrom(node: string): void;
  /**
   * Call when sending a request to the cluster's contact, and call the result if the request times out.
   *
   * The contact then changes only if it has served no other client meanwhile. An election loses the requests that the old
   * leader had open. If each of those clients moved on, each would start another election, and they would never end.
   */
  watch(cluster: readonly string[]): () => void;
}

export function createStickyContacts(): StickyContacts {
  const contactByMember = new Map<string, string>();
  const replies = new Map<string, number>();

  function setContact(cluster: readonly string[], node: string): void {
    for (const member of cluster) contactByMember.set(member, node);
  }

  const contactIn = (cluster: readonly string[]): string => contactByMember.get(cluster[0]!) ?? cluster[0]!;

  return {
    contactIn,
    setContact,
    heardFrom: (node) => void replies.set(node, (replies.get(node) ?? 0) + 1),
    watch(cluster) {
      const contact = contactIn(cluster);
      const repliesBefore = replies.get(contact);
      return () => {
        if (contactIn(cluster) === contact && replies.get(contact) === repliesBefore)
          setContact(cluster, nodeAfter(contact, cluster));
      };
    },
  };
}

export function nodeAfter(node: string, cluster: readonly string[]): string {
  return cluster[(cluster.indexOf(node) + 1) % cluster.length]!;
}
