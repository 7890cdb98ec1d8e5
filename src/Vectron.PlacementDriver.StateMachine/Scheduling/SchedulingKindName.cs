using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Scheduling;

/// <summary>Converts between <see cref="SchedulingKind"/> values and the names that operators use.</summary>
public static class SchedulingKindName
{
    /// <summary>All names, in the order of the kinds.</summary>
    public static ImmutableArray<string> All { get; } = [.. Enum.GetValues<SchedulingKind>().Select(Of)];

    /// <summary>Finds a kind by name; null when there is none.</summary>
    public static SchedulingKind? Find(string name)
    {
        var position = All.IndexOf(name);
        return position < 0 ? null : (SchedulingKind)position;
    }

    /// <summary>The name of a kind.</summary>
    public static string Of(SchedulingKind kind) => kind switch
    {
        SchedulingKind.Repair => "repair",
        SchedulingKind.Drain => "drain",
        SchedulingKind.Rebalance => "rebalance",
        SchedulingKind.LeaderBalance => "leader-balance",
        SchedulingKind.Split => "split",
        SchedulingKind.Merge => "merge",
        _ => "copy-repair",
    };
}
