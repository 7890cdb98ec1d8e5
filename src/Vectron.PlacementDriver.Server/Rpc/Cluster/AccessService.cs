using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Validation;
using Admin = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles the calls about who may use the cluster.</summary>
internal sealed class AccessService(
    IReplicationHost replication, StateReader reader, CommandProposer proposer, TokenDetector tokens, TimeProvider time)
    : Admin.AccessService.AccessServiceBase
{
    // A wrong clock must not lock out a name's new credentials for long.
    private const long MaxCallerLeadMs = 3_600_000;
    private const int DefaultCallerLimit = 1_000;
    private const int MaxCallerLimit = 10_000;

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
    public override async Task<ListCallersResponse> ListCallers(ListCallersRequest request, ServerCallContext context)
    {
        if (request.Limit is < 0 or > MaxCallerLimit)
        {
            throw RpcStatus.InvalidArgument($"limit {request.Limit} must be from 0 to {MaxCallerLimit}");
        }

        if (request.Name.Length > 0)
        {
            EnsureValidName(request.Name);
        }

        var state = await reader.ReadAsync(context);
        var limit = request.Limit > 0 ? request.Limit : DefaultCallerLimit;
        var callers = await AskNodesAsync(request.Name, limit, context);
        foreach (var credential in callers.Credentials)
        {
            var issuedUnixMs = credential.HasIssuedUnixMs ? credential.IssuedUnixMs : long.MaxValue;
            credential.Revoked = IsRefused(state, credential.Name, issuedUnixMs)
                || IsRefused(state, $"{credential.Role}/{credential.Name}", issuedUnixMs);
        }

        return callers;
    }

    /// <inheritdoc/>
    public override async Task<RevokeNameResponse> RevokeName(RevokeNameRequest request, ServerCallContext context)
    {
        EnsureValidName(request.Name);
        var caller = CallerAuthenticator.GetIdentity(context);
        if (caller is not null && caller.IsMeantBy(request.Name))
        {
            throw RpcStatus.FailedPrecondition(
                $"you are {caller}, and would lock yourself out. Nothing was changed: revoke it under another name");
        }

        var state = await reader.ReadAsync(context);
        var callers = await AskNodesAsync(request.Name, MaxCallerLimit, context);
        var matches = KnownNames.Match(request.Name, callers, state);
        if (matches.IsEmpty && !request.Force && RevocationList.Find(state.Revocations, request.Name) is null)
        {
            throw RefuseUnknown(request.Name, callers);
        }

        // A block covers all dates, so the caller's clock would only delay the admission.
        var command = new RevokeName(request.Name, time.GetUtcNow().ToUnixTimeMilliseconds());
        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        return new RevokeNameResponse
        {
            Revocation = Describe(RevocationList.Find(committed.Snapshot.Revocations, request.Name)!),
            Enforced = caller is not null,
            Matches = { matches },
        };
    }

    /// <inheritdoc/>
    public override async Task<AdmitNameResponse> AdmitName(AdmitNameRequest request, ServerCallContext context)
    {
        EnsureValidName(request.Name);
        var command = new AdmitName(request.Name, ChooseTime(request.CallerUnixMs));
        var revocations = (await proposer.ProposeOrThrowAsync(command, request, context)).Snapshot.Revocations ?? [];
        var others = revocations.Where(entry => entry.IsBlocked && Overlap(entry.Name, request.Name));
        return new AdmitNameResponse
        {
            Revocation = Describe(RevocationList.Find(revocations, request.Name)!),
            StillRevoked = { others.Select(entry => entry.Name) },
        };
    }

    /// <inheritdoc/>
    public override async Task<ListRevocationsResponse> ListRevocations(
        ListRevocationsRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        return new ListRevocationsResponse { Revocations = { (snapshot.Revocations ?? []).Select(Describe) } };
    }

    private long ChooseTime(long callerUnixMs)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        return Math.Clamp(callerUnixMs, now, now + MaxCallerLeadMs);
    }

    private async Task<ListCallersResponse> AskNodesAsync(string name, int limit, ServerCallContext context)
    {
        var query = new ListCallersRequest { Name = name, Limit = limit };
        return CallerLists.Merge(await replication.AskCallersAsync(query, context.CancellationToken), limit);
    }

    private static RpcException RefuseUnknown(string name, ListCallersResponse callers)
    {
        var silence = callers.SilentNodeIds.Count > 0
            ? $" (no answer from node {string.Join(", node ", callers.SilentNodeIds)})"
            : "";
        return RpcStatus.NotFound(
            $"no token, recent caller or worker has the name {QuotedText.Of(name)}{silence}, so nothing was revoked. "
            + "Look it up with 'vectron-pd access callers'. For a certificate that is not listed there, add --force");
    }

    private static bool IsRefused(PlacementSnapshot state, string name, long issuedUnixMs) =>
        RevocationList.Find(state.Revocations, name)?.Refuses(issuedUnixMs) == true;

    // "tom" and "viewer/tom" both cover the viewer.
    private static bool Overlap(string first, string second) =>
        first.EndsWith($"/{second}", StringComparison.Ordinal)
        || second.EndsWith($"/{first}", StringComparison.Ordinal);

    private void EnsureValidName(string name)
    {
        if (tokens.IsToken(name))
        {
            throw RpcStatus.InvalidArgument(
                "that is a token, and not a name, so nothing was changed. Give its holder's name: "
                + "see 'vectron-pd access callers'");
        }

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

    private static Admin.Revocation Describe(StateMachine.Access.Revocation revocation) => new()
    {
        Name = revocation.Name,
        IssuedUpToUnixMs = revocation.IssuedUpToUnixMs,
        UntilAdmitted = revocation.IsBlocked,
    };
}
