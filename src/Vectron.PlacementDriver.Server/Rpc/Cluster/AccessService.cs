using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Validation;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles the calls about who may use the cluster.</summary>
internal sealed class AccessService(StateReader reader, CommandProposer proposer, TimeProvider time)
    : Admin.AccessService.AccessServiceBase
{
    // A revocation cannot be taken back, so a wrong clock must not lock out a name's new credentials for long.
    private const long MaxCallerLeadMs = 3_600_000;

    /// <inheritdoc/>
    public override Task<DescribeCallerResponse> DescribeCaller(
        DescribeCallerRequest request, ServerCallContext context)
    {
        var caller = CallerAuthenticator.GetIdentity(context);
        return Task.FromResult(new DescribeCallerResponse
        {
            Identity = caller?.ToString() ?? "",
            MayRecordScrubs = caller is null || AccessPolicy.Scrubbers.HasFlag(caller.Role),
        });
    }

    /// <inheritdoc/>
    public override async Task<RevokeNameResponse> RevokeName(RevokeNameRequest request, ServerCallContext context)
    {
        EnsureRevocable(request.Name);
        var caller = CallerAuthenticator.GetIdentity(context);
        var isOwnName = caller is not null && (request.Name == caller.Name || request.Name == caller.ToString());
        if (isOwnName && !request.Force)
        {
            throw RpcStatus.FailedPrecondition(
                $"you are {caller}, and would lock yourself out. Nothing was changed: to do it anyway, add --force");
        }

        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var command = new RevokeName(request.Name, Math.Clamp(request.CallerUnixMs, now, now + MaxCallerLeadMs));
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        return new RevokeNameResponse
        {
            Revocation = Describe(RevocationList.Find(committed.Snapshot.Revocations, request.Name)!),
            Enforced = caller is not null,
        };
    }

    /// <inheritdoc/>
    public override async Task<ListRevocationsResponse> ListRevocations(
        ListRevocationsRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        return new ListRevocationsResponse { Revocations = { (snapshot.Revocations ?? []).Select(Describe) } };
    }

    private static void EnsureRevocable(string name)
    {
        var isValid = name.Split('/') switch
        {
            [var inAllRoles] => Identity.IsValidName(inAllRoles),
            [var role, var inRole] => Identity.TryParseRoleAndName(role, inRole, out var one) && one.Role != Role.Peer,
            _ => false,
        };
        if (!isValid)
        {
            throw RpcStatus.InvalidArgument(
                $"name {QuotedText.Of(name)} must be NAME or ROLE/NAME, as in a certificate or a token, "
                + $"with a role of {Identity.ClientRoleNames}. A node cannot be revoked");
        }
    }

    private static Admin.Revocation Describe(StateMachine.Access.Revocation revocation) =>
        new() { Name = revocation.Name, IssuedUpToUnixMs = revocation.IssuedUpToUnixMs };
}
