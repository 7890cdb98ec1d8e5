using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>The record that a name's certificates and tokens are no longer accepted.</summary>
/// <param name="Name">A name in all roles, such as "tom", or in one role, such as "operator/tom".</param>
/// <param name="IssuedUpToUnixMs">Credentials that were issued at this time or earlier are refused for good.</param>
/// <param name="RevokedUnixMs">When the name was last revoked, by the cluster clock.</param>
public sealed record Revocation(string Name, long IssuedUpToUnixMs, long RevokedUnixMs)
{
    /// <summary>When the name was last revoked until further notice; null if only older levels revoked it.</summary>
    [SinceLevel(Level13.LastingRevocations)]
    public long? BlockedUnixMs { get; init; }

    /// <summary>When the name was last admitted; null for never.</summary>
    [SinceLevel(Level13.LastingRevocations)]
    public long? AdmittedUnixMs { get; init; }

    /// <summary>The backup in which a node has found the last decision; null for any other source.</summary>
    [SinceLevel(Level13.LastingRevocations)]
    public string? BackupFile { get; init; }

    /// <summary>Whether every credential of the name is refused, whatever its time of issue.</summary>
    [JsonIgnore]
    public bool IsBlocked => BlockedUnixMs >= (AdmittedUnixMs ?? 0);

    /// <summary>When the name was last revoked or admitted.</summary>
    [JsonIgnore]
    public long DecidedUnixMs => Math.Max(RevokedUnixMs, Math.Max(BlockedUnixMs ?? 0, AdmittedUnixMs ?? 0));

    /// <summary>Whether a credential of this name with a time of issue is refused.</summary>
    public bool Refuses(long issuedUnixMs) => IsBlocked || Math.Max(issuedUnixMs, 0) <= IssuedUpToUnixMs;

    /// <summary>
    /// Combines two records of one name. The later of revocation and admission wins, and no refused credential returns.
    /// </summary>
    internal Revocation Join(Revocation other) => (other.IssuedUpToUnixMs > IssuedUpToUnixMs ? other : this) with
    {
        BlockedUnixMs = Later(BlockedUnixMs, other.BlockedUnixMs),
        AdmittedUnixMs = Later(AdmittedUnixMs, other.AdmittedUnixMs),
        BackupFile = other.DecidedUnixMs > DecidedUnixMs ? other.BackupFile : BackupFile,
    };

    /// <summary>Dates a new decision after the last one, which another cluster's clock may have dated.</summary>
    internal long DateNextDecision(long clockUnixMs) => Math.Max(clockUnixMs, DecidedUnixMs + 1);

    private static long? Later(long? first, long? second) => first is null || second > first ? second : first;
}
