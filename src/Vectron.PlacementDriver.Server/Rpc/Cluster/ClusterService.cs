using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Settings;
using SettingChange = Vectron.PlacementDriver.StateMachine.Settings.SettingChange;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Handles operator calls for the cluster's status and settings.</summary>
internal sealed class ClusterService(
    IReplicationHost replication, StateReader reader, CommandProposer proposer, DeadlineTokens deadlines,
    HealthReportCache health, MemberMonitor monitor)
    : Protocol.Admin.V1.ClusterService.ClusterServiceBase
{
    /// <inheritdoc/>
    public override async Task<GetClusterStatusResponse> GetClusterStatus(
        GetClusterStatusRequest request, ServerCallContext context)
    {
        // Start querying the members now, because reading the state below may have to wait for a leader. Operators need
        // the members' reports most when there is no leader.
        var membersTask = monitor.SurveyAsync(deadlines.GetToken(context));

        // A node of a second cluster refuses every other read. Its own status tells the operator why.
        var explainsRefusal = replication.Status.IsSecondCluster && RpcMetadata.IsLocalReadRequested(context);
        if (!explainsRefusal)
        {
            _ = await reader.ReadAsync(context);
        }

        var members = await membersTask;
        var snapshot = await reader.GetStateInTurnAsync(context);
        return request.SkipHealth
            ? ClusterDescription.WithoutHealth(snapshot, replication.Status, members)
            : ClusterDescription.Of(health.GetOrCreate(snapshot), replication.Status, members);
    }

    /// <inheritdoc/>
    public override async Task<GetSettingsResponse> GetSettings(GetSettingsRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        var response = new GetSettingsResponse { Revision = snapshot.Revision };
        response.Settings.AddRange(SettingCatalog.AtLevel(snapshot.FeatureLevel)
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
        var requested = new RequestValidator().EnsureValid(new UpdateSettings([.. values], request.By));
        var command = requested with { By = CallerName.Of(context, claim: request.By) };
        var snapshot = await reader.ReadAsync(context);
        ValidateTimeoutOrder(snapshot.Settings, command.GetChanges(snapshot.Settings));
        if (request.DryRun)
        {
            if (command.CheckFeatureLevel(snapshot) is { } refusal)
            {
                throw RpcStatus.Rejected(refusal);
            }

            var changes = command.GetChanges(snapshot.Settings, snapshot.FeatureLevel);
            return SettingDescription.CreateUpdateResponse(snapshot.Revision, changes, snapshot);
        }

        var committed = await proposer.ProposeOrThrowAsync(command, request, context);

        // For this command, Outcome.Id is the revision of the change, or 0 if no setting changed.
        var revision = (long)committed.Outcome.Id;
        if (revision == 0)
        {
            return SettingDescription.CreateUpdateResponse(committed.Snapshot.Revision, changes: [], snapshot);
        }

        // No changes are listed if the history no longer has the revision.
        var committedChanges = committed.Snapshot.SettingsHistory
            .Where(entry => entry.Revision == revision)
            .SelectMany(entry => entry.Changes);
        return SettingDescription.CreateUpdateResponse(revision, [.. committedChanges], snapshot);
    }

    // A silent worker first becomes unhealthy, then down, then forgotten.
    private static void ValidateTimeoutOrder(ClusterSettings settings, ImmutableArray<SettingChange> changes)
    {
        ValidateTimeoutPair(settings, changes, shorter: "unhealthy_after_ms", longer: "down_after_ms");
        ValidateTimeoutPair(settings, changes, shorter: "down_after_ms", longer: "forgotten_after_ms");
    }

    private static void ValidateTimeoutPair(
        ClusterSettings settings, ImmutableArray<SettingChange> changes, string shorter, string longer)
    {
        var longerChange = changes.FirstOrDefault(change => change.Name == longer);
        if (longerChange is null)
        {
            // The shorter timeout may be raised alone. ClusterSettings then extends the longer timeout to match.
            return;
        }

        var shorterChange = changes.FirstOrDefault(change => change.Name == shorter);
        var shorterMs = shorterChange?.To ?? SettingCatalog.Find(shorter)!.Read(settings);
        var longerMs = longerChange.To;
        if (longerMs < shorterMs)
        {
            throw RpcStatus.InvalidArgument($"{longer} {longerMs} must be at least {shorter}, which is {shorterMs}");
        }
    }

    /// <inheritdoc/>
    public override async Task<GetSettingsHistoryResponse> GetSettingsHistory(
        GetSettingsHistoryRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        var response = new GetSettingsHistoryResponse
        {
            Full = snapshot.SettingsHistory.Count >= StateMachine.Settings.UpdateSettings.MaxHistoryEntries,
        };
        response.Revisions.AddRange(snapshot.SettingsHistory.Select(SettingDescription.Of));
        return response;
    }
}
