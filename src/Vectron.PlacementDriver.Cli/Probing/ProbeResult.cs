using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Probing;

/// <summary>What the reads of <c>doctor --probe</c> found.</summary>
/// <param name="WorkerCount">How many workers were asked.</param>
/// <param name="Failures">The reads that failed. Those that could be reported have failed twice.</param>
internal sealed record ProbeResult(int WorkerCount, ImmutableArray<ProbeFailure> Failures)
{
    /// <summary>The result if there was no worker to ask.</summary>
    public static ProbeResult None { get; } = new(WorkerCount: 0, Failures: []);

    /// <summary>The workers that answered at least one read.</summary>
    public ImmutableHashSet<ulong> AnsweringIds { get; init; } = [];

    /// <summary>The failed reads whose repeat was answered.</summary>
    public ImmutableArray<ProbeFailure> Recovered { get; init; } = [];

    /// <summary>The failed reads that were not repeated, or whose repeat failed for a reason that may pass.</summary>
    public ImmutableArray<ProbeFailure> Unconfirmed { get; init; } = [];

    /// <summary>The workers that were in a route at the first read, and in none at the last.</summary>
    public ImmutableHashSet<ulong> DepartedIds { get; init; } = [];

    /// <summary>The workers that answered far more slowly than the others.</summary>
    public ImmutableHashSet<ulong> SlowIds { get; init; } = [];

    /// <summary>How long each worker's timed reads took.</summary>
    public IReadOnlyDictionary<ulong, TimeSpan[]> Durations { get; init; } =
        ImmutableDictionary<ulong, TimeSpan[]>.Empty;

    /// <summary>The workers in maintenance, which are not asked.</summary>
    public ImmutableHashSet<ulong> MaintenanceIds { get; init; } = [];

    /// <summary>Whether a worker that looks at leases answered a read.</summary>
    public bool WasLeaseAccepted { get; init; }

    /// <summary>The workers with replicas that neither answered nor failed, such as those in no route.</summary>
    public ImmutableArray<ulong> UncheckedIds { get; init; } = [];

    /// <summary>Those of <see cref="UncheckedIds"/> that have a copy which belongs in a route.</summary>
    public ImmutableHashSet<ulong> MissingIds { get; init; } = [];

    /// <summary>How many shards had reads that failed, and none that a replica answered.</summary>
    public int UnreadShardCount { get; init; }

    /// <summary>How many shards have no replica that could be asked, with or without sampling.</summary>
    public int UnaskedShardCount { get; init; }

    /// <summary>Whether every shard could be asked, and every worker with replicas answered all of its reads.</summary>
    public bool HaveAllAnswered =>
        !AnsweringIds.IsEmpty && Failures.IsEmpty && UncheckedIds.IsEmpty && UnaskedShardCount == 0;

    /// <summary>The workers that were slow, or answered a repeat after a read had timed out or broken off.</summary>
    public ImmutableHashSet<ulong> FindUnevenIds() => SlowIds.Union(
        Recovered.Where(failure => failure.MayBePacketLoss).Select(failure => failure.Read.Worker.WorkerId));

    /// <summary>For each worker that needs a finding of the probe, the failure that may cause its others.</summary>
    public ProbeFailure[] FindCauses() => PickCauses(Failures.Where(failure => failure.NeedsFinding));

    /// <summary>Like <see cref="FindCauses"/>, but also for the workers that the driver's findings cover.</summary>
    public ProbeFailure[] FindAllCauses() => PickCauses(Failures);

    private static ProbeFailure[] PickCauses(IEnumerable<ProbeFailure> failures) =>
    [
        .. failures.GroupBy(failure => failure.Read.Worker.WorkerId)
            .Select(own => own.MinBy(failure => failure.Problem)!),
    ];
}
