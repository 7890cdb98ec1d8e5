using System.Collections.Immutable;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>A caller's valid certificate or known token, as far as a revocation is concerned.</summary>
/// <param name="Holder">Whom it names.</param>
/// <param name="IssuedUnixMs">See <see cref="Platform.Certificates.IssueTime"/>.</param>
internal sealed record Credential(Identity Holder, long IssuedUnixMs)
{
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

        var inAllRoles = RevocationList.Find(revocations, Holder.Name)?.IssuedUpToUnixMs ?? -1;
        var inOwnRole = RevocationList.Find(revocations, Holder.ToString())?.IssuedUpToUnixMs ?? -1;
        var issuedUpTo = Math.Max(inAllRoles, inOwnRole);
        if (issuedUpTo < Math.Max(IssuedUnixMs, 0))
        {
            return null;
        }

        var time = DateTimeOffset.FromUnixTimeMilliseconds(issuedUpTo).ToString("u", CultureInfo.InvariantCulture);
        return $"{Holder} was revoked at {time}: only a certificate or token that 'vectron-pd' has made since then "
            + "works, or another tool's certificate that starts later";
    }
}
