using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles operator calls for the cluster's status and settings.</summary>
internal sealed class ClusterService(IReplicationHost replication, ReplicationCalls calls, HealthReportCache health)
    : Protocol.Admin.V1.ClusterService.ClusterServiceBase
{
    /// <inheritdoc/>
    public override async Task<GetClusterStatusResponse> GetClusterStatus(
        GetClusterStatusRequest request, ServerCallContext context)
    {
        // Start querying the members now, because reading the state below may have to wait for a leader. Operators need
        // the members' reports most when there is no leader.
        var membersTask = calls.WithDeadlineAsync(
            context, cancellationToken => new ValueTask<ImmutableArray<MemberReport>>(replication.DescribeMembersAsync(cancellationToken)));
        var snapshot = await calls.ReadAsync(context);
        return ClusterDescription.Of(health.GetOrCreate(snapshot), replication.Status, await membersTask);
    }

    /// <inheritdoc/>
    public override async Task<GetSettingsResponse> GetSettings(GetSettingsRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        var response = new GetSettingsResponse { Revision = snapshot.Revision };
        response.Settings.AddRange(SettingCatalog.All
            .Where(setting => setting.SinceFeatureLevel <= snapshot.FeatureLevel)
            .Select(setting => SettingDescription.Of(setting, snapshot.Settings)));
        return response;
    }

    /// <inheritdoc/>
    public override async Task<UpdateSettingsResponse> UpdateSettings(
        UpdateSettingsRequest request, ServerCallContext context)
    {
        var values = request.Values.OrderBy(value => value.Key, StringComparer.Ordinal)
            .Select(value => new SettingValue(value.Key, value.Value));
        var author = CallerAuthenticator.GetIdentity(context)?.ToString() ?? request.By;
        var command = new RequestValidator().EnsureValid(new UpdateSettings([.. values], author));
        var snapshot = await calls.ReadAsync(context);
        var changes = command.GetChanges(snapshot.Settings);
        ValidateTimeoutOrder(snapshot.Settings, changes);
        if (request.DryRun)
        {
            if (command.CheckFeatureLevel(snapshot) is { } refusal)
            {
                throw RpcStatus.Rejected(refusal);
            }

            return SettingDescription.Of(snapshot.Revision, changes);
        }

        var committed = await calls.ExecuteCommandAsync(command, request, context);

        // For this command, Outcome.Id is the revision of the change, or 0 if no setting changed.
        return committed.Outcome.Id == 0
            ? new UpdateSettingsResponse { Revision = committed.Snapshot.Revision }
            : SettingDescription.Of((long)committed.Outcome.Id, committed.Snapshot.SettingsHistory);
    }

    // A silent worker first becomes unhealthy, then down, then forgotten, so each timeout must be at least as long as
    // the one before it in this sequence. A changed timeout is compared only with the one before it. So an operator can
    // raise the first timeout alone; ClusterSettings then treats the other two as at least that long.
    private static void ValidateTimeoutOrder(ClusterSettings settings, ImmutableArray<Domain.Settings.SettingChange> changes)
    {
        string[] timeoutNames = ["unhealthy_after_ms", "down_after_ms", "forgotten_after_ms"];
        foreach (var (shorter, longer) in timeoutNames.Zip(timeoutNames.Skip(1)))
        {
            if (changes.Any(change => change.Name == longer) && GetNewValue(longer) < GetNewValue(shorter))
            {
                throw RpcStatus.InvalidArgument($"{longer} {GetNewValue(longer)} must be at least {shorter}, which is {GetNewValue(shorter)}");
            }
        }

        long GetNewValue(string name) =>
            changes.FirstOrDefault(change => change.Name == name)?.To ?? SettingCatalog.Find(name)!.Read(settings);
    }

    /// <inheritdoc/>
    public override async Task<GetSettingsHistoryResponse> GetSettingsHistory(
        GetSettingsHistoryRequest request, ServerCallContext context)
    {
        var snapshot = await calls.ReadAsync(context);
        var response = new GetSettingsHistoryResponse();
        response.Revisions.AddRange(snapshot.SettingsHistory.Select(SettingDescription.Of));
        return response;
    }
}
