using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Defences.Memory;

/// <summary>Compares what a state needs with the smallest heap among the members.</summary>
/// <param name="NeededBytes">The state's <see cref="MemoryEstimate"/>.</param>
/// <param name="LimitBytes">The smallest heap limit.</param>
/// <param name="NodeIds">The members that have this limit.</param>
internal sealed record MemoryUse(long NeededBytes, long LimitBytes, ImmutableArray<ulong> NodeIds)
{
    /// <summary>The name of this limit in the metrics.</summary>
    public const string LimitName = "memory";

    // Refusals begin when the limit is reached, so that they are the same for all ordinary requests. The last request
    // before that may exceed the limit, but only by this much.
    private const double MaxShareAfterGrowth = 1.1;

    /// <summary>The share of the limit that is needed. Growth is refused from 1.</summary>
    public double Share => (double)NeededBytes / LimitBytes;

    private string Nodes => NodeIds is [var id] ? $"node {id}" : $"nodes {string.Join(", ", NodeIds)}";

    private string Cure => $"delete collections, or give {Nodes} more memory, restarting one node at a time";

    /// <summary>Finds the use; null if no limit is known. Older and silent members report none.</summary>
    public static MemoryUse? Find(PlacementSnapshot state, ImmutableArray<MemberReport> members)
    {
        var known = members.Where(member => member.HeapLimitBytes > 0).ToArray();
        if (known.Length == 0)
        {
            return null;
        }

        var limitBytes = known.Min(member => member.HeapLimitBytes);
        var nodeIds = known.Where(member => member.HeapLimitBytes == limitBytes).Select(member => member.NodeId);
        return new MemoryUse(MemoryEstimate.Of(state), limitBytes, [.. nodeIds]);
    }

    /// <summary>Whether the state may grow by that many bytes.</summary>
    public bool HasRoomFor(long addedBytes) => NeededBytes < LimitBytes && CanHold(NeededBytes + addedBytes);

    /// <summary>Whether the members can hold a state that needs that many bytes.</summary>
    public bool CanHold(long bytes) => bytes <= LimitBytes * MaxShareAfterGrowth;

    /// <summary>Explains why the members cannot hold a backup or an import, and what to do.</summary>
    public string DescribeTooLarge(string subject, long bytes) =>
        $"the driver has too little memory: {subject} needs a heap of at least {ByteSize.Format(bytes)}, "
        + $"but the heap limit is {ByteSize.Format(LimitBytes)} on {Nodes}. Give every node more than "
        + $"{ByteSize.Format(bytes / 3 * 4)} of memory, because the heap gets three quarters of a container's. "
        + "Then try again";

    /// <summary>Explains why the state may not grow by that many bytes, and what to do.</summary>
    public string DescribeRefusal(long addedBytes) => NeededBytes < LimitBytes
        ? $"the driver has too little memory for this change, which needs {ByteSize.Format(addedBytes)}: "
            + $"{DescribeUse()}. Ask for fewer shards or replicas, {Cure}"
        : $"the driver is short of memory, so its state may not grow: {DescribeUse()}. To go on, {Cure}";

    /// <summary>Returns a warning near the limit, and an error while ordinary collections are refused.</summary>
    public HealthFinding[] Check(PlacementSnapshot state)
    {
        var isRefusing = !HasRoomFor(MemoryEstimate.OfDefaultCollection(state));
        if (!isRefusing && Share < LimitUse.WarningShare)
        {
            return [];
        }

        var problem = (isRefusing, Share) switch
        {
            (false, _) => $"memory is running short: {DescribeUse()}. "
                + "From 100 %, new collections, higher factors and splits are refused",
            (true, < 1) => $"new collections with shards_per_collection={state.Settings.ShardsPerCollection} "
                + $"are refused for lack of memory: {DescribeUse()}",
            _ => $"new collections, higher factors and splits are refused for lack of memory: {DescribeUse()}",
        };
        return Findings.OfCheck(Checks.Limits, Findings.Create(isError: isRefusing, problem, Cure, NodeIds));
    }

    private string DescribeUse() => string.Create(
        CultureInfo.InvariantCulture,
        $"the state needs about {ByteSize.Format(NeededBytes)} at its peaks, "
            + $"{Math.Floor(Share * 100)} % of the heap limit of {ByteSize.Format(LimitBytes)} on {Nodes}");
}
