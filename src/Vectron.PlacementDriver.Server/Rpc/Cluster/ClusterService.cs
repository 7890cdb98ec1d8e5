using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Operators' calls about the cluster as a whole.</summary>
internal sealed class ClusterService(IReplicationHost replication, ReplicationCalls calls, HealthReports health)
    : Protocol.Admin.V1.ClusterService.ClusterServiceBase
{
    /// <inheritdoc/>
    public override async Task<GetClusterStatusResponse> GetClusterStatus(
        GetClusterStatusRequest request, ServerCallContext context)
    {
        // Query the members while the read runs: when there is no leader, an operator needs their answers most.
        var members = calls.WithDeadlineAsync(
            context, cancellationToken => new ValueTask<ImmutableArray<MemberReport>>(replication.DescribeMembersAsync(cancellationToken)));
        var snapshot = await calls.ReadAsync(context);
        return ClusterDescription.Of(health.Of(snapshot), replication.Status, await members);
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
        var command = new RequestCheck().Pass(new UpdateSettings([.. values], Callers.Of(context)?.ToString() ?? request.By));
        var snapshot = await calls.ReadAsync(context);
        var changes = command.ChangesTo(snapshot.Settings);
        ValidateTimeoutOrder(snapshot.Settings, changes);
        if (request.DryRun)
        {
            return SettingDescription.Of(snapshot.Revision, changes);
        }

        var committed = await calls.ExecuteCommandAsync(command, request, context);
        return committed.Outcome.Id == 0
            ? new UpdateSettingsResponse { Revision = committed.Snapshot.Revision }
            : SettingDescription.Of((long)committed.Outcome.Id, committed.Snapshot.SettingsHistory);
    }

    // A silent worker first becomes unhealthy, then down, then forgotten, so the timeouts must be in that order. Only a
    // timeout that is being changed is compared with the preceding timeout, so an operator can still raise the first
    // timeout alone.
    private static void ValidateTimeoutOrder(ClusterSettings settings, ImmutableArray<Domain.Settings.SettingChange> changes)
    {
        string[] order = ["unhealthy_after_ms", "down_after_ms", "forgotten_after_ms"];
        foreach (var (before, after) in order.Zip(order.Skip(1)))
        {
            if (changes.Any(change => change.Name == after) && ValueOf(after) < ValueOf(before))
            {
                throw RpcStatus.InvalidArgument($"{after} {ValueOf(after)} must be at least {before}, which is {ValueOf(before)}");
            }
        }

        long ValueOf(string name) =>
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
