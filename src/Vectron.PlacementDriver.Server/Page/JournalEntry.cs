namespace Vectron.PlacementDriver.Server.Page;

/// <summary>An event that this node observed.</summary>
/// <param name="Sequence">The sequence number; starts at 1 when this node starts.</param>
/// <param name="At">The time of the event, in Unix milliseconds by the cluster clock.</param>
/// <param name="Kind">The kind of subject: node, worker, collection, shard, move, scheduling or cluster.</param>
/// <param name="Subject">The id or name of the subject.</param>
/// <param name="Text">A description of the event.</param>
/// <param name="Reason">The cause; empty if the event needs no explanation.</param>
internal sealed record JournalEntry(long Sequence, long At, string Kind, string Subject, string Text, string Reason);
