using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>What a worker announces about itself, and how it behaves.</summary>
/// <param name="GrpcAddress">The address for clients, as host:port.</param>
/// <param name="RaftAddress">The address for the Raft traffic of its shard groups, as host:port.</param>
internal sealed record WorkerProfile(string GrpcAddress, string RaftAddress)
{
    /// <summary>The worker implementation to simulate.</summary>
    public WorkerKind Kind { get; init; }

    /// <summary>The capabilities that the worker registers with.</summary>
    public ImmutableArray<string> Capabilities
    {
        get
        {
            var capabilities = AnnouncesDot ? RoleCapabilities.Insert(0, "dot") : RoleCapabilities;
            capabilities = TransfersLeadership ? capabilities.Add("leader_transfer") : capabilities;
            capabilities = SupportsLearners ? capabilities.Add("learner") : capabilities;
            return Rejoins ? capabilities.Add("rejoin") : capabilities;
        }
    }

    /// <summary>Whether the worker announces the capability <c>dot</c>. Vectron's workers do not.</summary>
    public bool AnnouncesDot { get; init; }

    /// <summary>Whether the worker only serves searches and never becomes a replica.</summary>
    public bool IsSearchOnly { get; init; }

    /// <summary>Whether the worker has the change for returns, which needs <c>full_snapshots</c> too.</summary>
    public bool SupportsRejoin { get; init; }

    /// <summary>Whether the worker announces <c>rejoin</c>, and runs replicas under their listed node ids.</summary>
    public bool Rejoins => SupportsRejoin && HasVectorsInSnapshots && SupportsNewerFields && !IsSearchOnly;

    /// <summary>Whether the worker has change 17: it hurries its heartbeats while its shards change.</summary>
    public bool IsPrompt { get; init; }

    /// <summary>Whether the worker has change 18: it knows members without a vote.</summary>
    public bool SupportsLearners { get; init; }

    /// <summary>Whether the worker has change 19: it hands a shard over to its preferred leader.</summary>
    public bool TransfersLeadership { get; init; }

    /// <summary>Whether the worker has change 20: it reports the vectors of each shard.</summary>
    public bool ReportsCounts { get => field || SupportsSplits; init; }

    /// <summary>Whether the worker has change 21, and so change 20 too: it splits and merges shards.</summary>
    public bool SupportsSplits { get; init; }

    /// <summary>How many vectors fit on the disk; 0 for any number, as for every worker without counts.</summary>
    public int DiskVectors { get => ReportsCounts ? field : 0; init; }

    /// <summary>
    /// Whether the worker's snapshots contain vectors. False for <see cref="WorkerKind.Today"/>, the current Vectron
    /// worker.
    /// </summary>
    public bool HasVectorsInSnapshots => Kind != WorkerKind.Today;

    /// <summary>Whether the worker sends and reads the fields that were added after the original specification.</summary>
    public bool SupportsNewerFields => Kind != WorkerKind.Specification;

    /// <summary>The heartbeat interval.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How often a heartbeat includes the members of the groups that the worker leads.</summary>
    public TimeSpan MembershipReportInterval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a replica with data takes to open after a restart. A real one took 43 s for 20,000 vectors.</summary>
    public TimeSpan OpenTime { get; init; }

    /// <summary>The worker's zone; may be empty.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The memory size to report. Real workers report their process's memory, not the machine's.</summary>
    public long MemoryBytes { get; init; } = 13 * 1024 * 1024;

    /// <summary>Whether the worker reports the id of its data disk. Unchanged Vectron workers do not.</summary>
    public bool ReportsDiskId { get; init; }

    /// <summary>
    /// Whether the worker reports group memberships one heartbeat late. Each report then describes the groups as they
    /// were before the worker received its latest assignment list.
    /// </summary>
    public bool ReportsMembershipLate { get; init; }

    private ImmutableArray<string> RoleCapabilities
    {
        get
        {
            if (IsSearchOnly)
            {
                return ["search_only"];
            }

            if (!SupportsNewerFields)
            {
                return [];
            }

            if (HasVectorsInSnapshots)
            {
                return SupportsSplits ? ["full_snapshots", "split", "write"] : ["full_snapshots", "write"];
            }

            return SupportsSplits ? ["split", "write"] : ["write"];
        }
    }
}
