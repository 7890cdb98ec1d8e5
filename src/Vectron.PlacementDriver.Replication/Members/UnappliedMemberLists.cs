using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Keeps a node from using a member list that is two changes behind its log, for example after the node was killed.
/// Such a node could be elected as a second leader: the majorities of two lists are sure to overlap only if the lists
/// differ by one member.
/// </summary>
/// <remarks>
/// Suppose that the node uses list A, and its log has the unapplied lists B and C. Then B must be committed, because a
/// leader writes a new list only after applying the previous list. So the node saves B at once.
/// </remarks>
internal static class UnappliedMemberLists
{
    /// <summary>Saves the newest committed list among the entries that were not applied yet.</summary>
    public static async ValueTask SaveCommittedAsync(INodeLog log, MemberListStore members, CancellationToken cancellationToken)
    {
        var first = log.LastAppliedIndex + 1;
        var last = log.LastEntryIndex;
        if (first > last)
        {
            return;
        }

        var listIndexes = await log.ReadAsync(new MemberListIndexReader(first), first, last, cancellationToken);
        if (listIndexes.Length >= 2)
        {
            // A list that is followed by another one is committed.
            var committedListIndex = listIndexes[^2];
            var saver = new ListSaver(members, committedListIndex);
            _ = await log.ReadAsync(saver, committedListIndex, committedListIndex, cancellationToken);
        }
    }

    /// <summary>
    /// Returns the indexes of the member lists in a range of entries.
    /// </summary>
    private sealed class MemberListIndexReader(long first) : ILogEntryConsumer<IRaftLogEntry, long[]>
    {
        public bool LogEntryMetadataOnly => true;

        public ValueTask<long[]> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
        {
            // If a snapshot has replaced the start of the range, that snapshot is the first item.
            var firstItemIndex = snapshotIndex ?? first;
            var listIndexes = new List<long>();
            for (var offset = 0; offset < entries.Count; offset++)
            {
                if (entries[offset].IsConfiguration)
                {
                    listIndexes.Add(firstItemIndex + offset);
                }
            }

            return ValueTask.FromResult(listIndexes.ToArray());
        }
    }

    /// <summary>Saves the member list in the one entry that is read, and returns whether it was saved.</summary>
    private sealed class ListSaver(MemberListStore members, long index) : ILogEntryConsumer<IRaftLogEntry, bool>
    {
        public ValueTask<bool> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
        {
            if (snapshotIndex is not null)
            {
                // A snapshot has replaced the entry, so the list was already applied.
                return ValueTask.FromResult(false);
            }

            return members.SaveConfigurationAsync(entries[0], index, cancellationToken);
        }
    }
}
