using System.Collections.Immutable;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>A caller's valid certificate or known token.</summary>
/// <param name="Holder">Whom it names.</param>
/// <param name="IssuedUnixMs">See <see cref="Platform.Certificates.IssueTime"/>.</param>
internal sealed record Credential(Identity Holder, long IssuedUnixMs)
{
    /// <summary>The hash of a token; null for a certificate.</summary>
    public TokenHash? Token { get; init; }

    /// <summary>The serial number of a certificate; empty for a token.</summary>
    public string SerialNumber { get; init; } = "";

    /// <summary>Refuses a call that was admitted before this node knew of the caller's revocation.</summary>
    /// <exception cref="RpcException">The state revokes the caller's credential.</exception>
    public static void ThrowIfRevoked(ServerCallContext call, PlacementSnapshot state)
    {
        if (state.Revocations is null)
        {
            return;
        }

        if (call.GetHttpContext().Features.Get<Credential>()?.DescribeRevocation(state.Revocations) is { } reason)
        {
            throw new RpcException(new Status(StatusCode.Unauthenticated, reason));
        }
    }

    /// <summary>Says why this credential is revoked; null if it is not.</summary>
    public string? DescribeRevocation(ImmutableArray<Revocation>? revocations)
    {
        // A node's name is a number, which a person could have too. Locking out nodes would cost the majority.
        if (revocations is null || Holder.Role == Role.Peer)
        {
            return null;
        }

        return Explain(RevocationList.Find(revocations, Holder.Name))
            ?? Explain(RevocationList.Find(revocations, Holder.ToString()));
    }

    private static string Format(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("u", CultureInfo.InvariantCulture);

    private string? Explain(Revocation? entry)
    {
        if (entry is null || !entry.Refuses(IssuedUnixMs))
        {
            return null;
        }

        var source = entry.BackupFile is { } file
            ? $". That comes from the backup {file}. A certificate for a new name, made with ca.key, gets in"
            : "";
        if (!entry.IsBlocked)
        {
            return $"{Holder} was revoked at {Format(entry.RevokedUnixMs)}: only a certificate or token that "
                + $"'vectron-pd' has made since {Format(entry.IssuedUpToUnixMs)} works, "
                + $"or another tool's certificate that starts later{source}";
        }

        var reuse = Holder.Role == Role.Worker ? ". A new worker at a reused address needs that too" : "";
        return $"{Holder} was revoked at {Format(entry.RevokedUnixMs)}: it needs 'vectron-pd access admit "
            + $"{entry.Name}' by an operator, and then a new certificate or token{reuse}{source}";
    }
}
