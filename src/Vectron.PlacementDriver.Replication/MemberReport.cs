using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Replication;

/// <summary>A member's status, or the reason why it did not answer.</summary>
/// <param name="NodeId">The member.</param>
/// <param name="RaftAddress">The address at which other nodes reach the member.</param>
/// <param name="Incarnation">The random id of its data directory, 32 lower-case hex digits.</param>
public sealed record MemberReport(ulong NodeId, string RaftAddress, string Incarnation)
{
    /// <summary>Why the member did not answer; empty if it did.</summary>
    public string Problem { get; init; } = "";

    /// <summary>The category of <see cref="Problem"/>.</summary>
    public MemberProblem ProblemKind { get; init; }

    /// <summary>How the call failed, if <see cref="ProblemKind"/> is <see cref="MemberProblem.Silent"/>.</summary>
    public NodeCallFailure CallFailure { get; init; }

    /// <summary>If the member did not answer: the free bytes that its last answer gave, if there was one.</summary>
    public long? LastDiskFreeBytes { get; init; }

    /// <summary>The size of the disk that <see cref="LastDiskFreeBytes"/> is about; 0 if it is unknown.</summary>
    public long LastDiskTotalBytes { get; init; }

    /// <summary>Whether either the member or this node uses TLS, but not both.</summary>
    public bool HasTlsMismatch { get; init; }

    /// <summary>The member's program version.</summary>
    public string Version { get; init; } = "";

    /// <summary>The highest feature level that the member supports; 0 if it did not answer.</summary>
    public int MaxFeatureLevel { get; init; }

    /// <summary>The member's role and progress; null if it did not answer.</summary>
    public RaftNodeStatus? Status { get; init; }

    /// <summary>The index of the member's newest snapshot; 0 if it has none.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>
    /// The member's wall clock minus this node's wall clock, accurate to half of <see cref="RoundTrip"/>.
    /// </summary>
    public TimeSpan ClockOffset { get; init; }

    /// <summary>How long the member took to answer.</summary>
    public TimeSpan RoundTrip { get; init; }

    /// <summary>Free bytes on the disk that holds its data directory.</summary>
    public long DiskFreeBytes { get; init; }

    /// <summary>Total size of that disk in bytes.</summary>
    public long DiskTotalBytes { get; init; }

    /// <summary>The most memory that its heap may take; 0 if it did not answer, or is too old to say.</summary>
    public long HeapLimitBytes { get; init; }

    /// <summary>
    /// The earliest expiry time in its certificate chain, in Unix milliseconds; 0 without a certificate.
    /// </summary>
    public long CertificateExpiryUnixMs { get; init; }

    /// <summary>The authority that expires at that time; empty if the member's own certificate does.</summary>
    public string ExpiringAuthority { get; init; } = "";

    /// <summary>Its advertised host, if its certificate does not name that host; otherwise empty.</summary>
    public string HostMissingFromCertificate { get; init; } = "";

    /// <summary>Its clients' certificates that need renewal, and the renewals that it has seen.</summary>
    public ImmutableArray<ClientCertificateUse> ClientCertificates { get; init; } = [];

    /// <summary>The workers and gateways that it has recently refused.</summary>
    public ImmutableArray<ClientRefusal> ClientRefusals { get; init; } = [];

    /// <summary>The callers that its limits have recently refused.</summary>
    public ImmutableArray<LimitRefusal> LimitRefusals { get; init; } = [];

    /// <summary>Its settings that are valid, but probably not meant.</summary>
    public ImmutableArray<NodeRisk> DoubtfulSettings { get; init; } = [];

    /// <summary>Why its backups may go to the wrong place; null if there is no sign of that.</summary>
    public NodeRisk? BackupFolderRisk { get; init; }

    /// <summary>Why its work is repeatedly late; null unless it is overloaded.</summary>
    public NodeOverload? Overload { get; init; }

    /// <summary>Describes recent slow writes to its disk; empty if the disk is fast enough.</summary>
    public string SlowDiskWarning { get; init; } = "";

    /// <summary>Recent problems that an operator has to fix, one sentence each.</summary>
    public ImmutableArray<string> Notices { get; init; } = [];

    /// <summary>Whether the member has answered, and reports nothing that it is waiting for.</summary>
    internal bool IsServing() => Status is { WaitingFor: "" };
}
