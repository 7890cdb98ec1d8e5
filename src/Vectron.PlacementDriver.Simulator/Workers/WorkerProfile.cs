using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>What a worker announces about itself, and how it behaves.</summary>
/// <param name="GrpcAddress">host:port for clients.</param>
/// <param name="RaftAddress">host:port of its shard groups.</param>
internal sealed record WorkerProfile(string GrpcAddress, string RaftAddress)
{
    /// <summary>The worker program to simulate.</summary>
    public WorkerKind Kind { get; init; }

    /// <summary>The capabilities that the worker registers with.</summary>
    public ImmutableArray<string> Capabilities => IsSearchOnly ? ["search_only"] : Kind switch
    {
        WorkerKind.Specification => [],
        WorkerKind.Today => Splits ? ["split", "write"] : ["write"],
        _ => Splits ? ["full_snapshots", "split", "write"] : ["full_snapshots", "write"],
    };

    /// <summary>Whether the worker only serves searches and never becomes a replica.</summary>
    public bool IsSearchOnly { get; init; }

    /// <summary>Whether the worker supports splits and merges, and reports shard sizes.</summary>
    public bool Splits { get; init; }

    /// <summary>Whether the worker's snapshots contain vectors. The snapshots of today's workers do not.</summary>
    public bool SendsVectors => Kind != WorkerKind.Today;

    /// <summary>Whether the worker sends and reads the fields that were added after the specification.</summary>
    public bool KnowsNewerFields => Kind != WorkerKind.Specification;

    /// <summary>
    /// The heartbeat interval. Every third heartbeat includes the members of the groups that the worker leads.
    /// </summary>
    public TimeSpan Beat { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The worker's zone; may be empty.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The reported memory. Real workers report their process's memory, not the machine's.</summary>
    public long MemoryBytes { get; init; } = 13L << 20;

    /// <summary>Whether the worker reports the id of its data disk. Today's workers do not.</summary>
    public bool ReportsDiskId { get; init; }

    /// <summary>
    /// Whether the worker reports group memberships one heartbeat late. The reports then predate its latest assignment
    /// list.
    /// </summary>
    public bool ReportsMembershipLate { get; init; }
}
