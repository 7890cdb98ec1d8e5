using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.Planning.Histories;

/// <summary>Reads the workers and shards that an event names only in its message.</summary>
public static class EventSubjects
{
    /// <summary>The shards that have replaced an event's own; empty unless it ends a split or a merge.</summary>
    public static IEnumerable<ulong> FindSuccessors(HistoryEntry entry) => entry.Text.Code switch
    {
        MessageCode.UnledShardReplaced => [GetNumber(entry.Text, 1)],
        MessageCode.ReshapeCompleted when GetName(entry) is { Code: MessageCode.MergeOfShards } merge =>
            [GetNumber(merge, 2)],
        MessageCode.ReshapeCompleted when GetName(entry) is { Code: not null } split => ListIds(split, 1, 2),
        _ => [],
    };

    internal static bool ConcernsWorker(HistoryEntry entry, ulong id) => entry.WorkerId == id || entry.Text.Code switch
    {
        MessageCode.RepairRequested or MessageCode.RepairRequestedWithLoss or MessageCode.RepairWithdrawn
            or MessageCode.CopyGivenUp => GetNumber(entry.Text, 0) == id,
        MessageCode.LearnerPromoted or MessageCode.NodeIdAdopted => GetNumber(entry.Text, 1) == id,
        MessageCode.GroupAdopted =>
            entry.Text.Arguments.Any(each => each.IsList && each.List.Any(member => member.Number == id)),
        _ => GetName(entry) is { Code: MessageCode.MoveFrom or MessageCode.MoveTo or MessageCode.MoveFromTo } move
            && (GetNumber(move, 2) == id || GetNumber(move, 3) == id),
    };

    internal static bool ConcernsShard(HistoryEntry entry, ulong id) =>
        entry.ShardId == id
        || CreatesShard(entry, id)
        || FindScrubbedShards(entry).Contains(id)
        || (entry.Text.Code == MessageCode.UnledShardReplaced && GetNumber(entry.Text, 1) == id)
        || GetName(entry) switch
        {
            { Code: MessageCode.SplitOfShard or MessageCode.SplitOfShardIntoMany } split => IsBetween(split, 1, 2, id),
            { Code: MessageCode.MergeOfShards } merge => merge.Arguments.Any(shard => shard.Number == id),
            _ => false,
        };

    internal static bool CreatesShard(HistoryEntry entry, ulong id) => entry.Text.Code switch
    {
        MessageCode.CollectionCreated => IsBetween(entry.Text, 2, 3, id),
        MessageCode.CollectionCreatedWithOneShard => GetNumber(entry.Text, 1) == id,
        _ => false,
    };

    /// <summary>The shards of a scrub's finding. An entry from below level 14 has only the first.</summary>
    internal static ImmutableArray<ulong> FindScrubbedShards(HistoryEntry entry) => entry.Text.Code
        is MessageCode.CopiesMarked or MessageCode.CopiesStale or MessageCode.PoorIndexFound
        or MessageCode.IndexGoodAgain
        ? entry.ShardIds ?? [GetNumber(entry.Text, 2)]
        : [];

    // The message of a move, a split or a merge begins with its name.
    private static CodedMessage? GetName(HistoryEntry entry) =>
        entry is { Subject: HistorySubject.Move, Text.Arguments: [var first, ..] } ? first.Message : null;

    private static ulong GetNumber(CodedMessage message, int position) =>
        message.Arguments.ElementAtOrDefault(position).Number ?? 0;

    private static bool IsBetween(CodedMessage message, int first, int last, ulong id) =>
        id >= GetNumber(message, first) && id <= GetNumber(message, last);

    private static IEnumerable<ulong> ListIds(CodedMessage message, int first, int last)
    {
        var (firstId, lastId) = (GetNumber(message, first), GetNumber(message, last));
        var count = (int)Math.Min(lastId - firstId + 1, ReshapeRule.MaxShardsPerCollection);
        return Enumerable.Range(0, count).Select(offset => firstId + (ulong)offset);
    }
}
