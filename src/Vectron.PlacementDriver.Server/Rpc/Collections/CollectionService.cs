using Grpc.Core;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Handles operator calls for individual collections.</summary>
internal sealed class CollectionService(
    StateReader reader, CommandProposer proposer, CollectionCreator collectionCreator, PlacementDriverOptions options)
    : Protocol.Admin.V1.CollectionService.CollectionServiceBase
{
    /// <inheritdoc/>
    public override async Task<PlacementRules> GetPlacement(GetPlacementRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        var snapshot = await reader.ReadAsync(context);
        return snapshot.Collections.TryGetValue(name, out var collection)
            ? StateMessages.RulesOf(collection)
            : throw CollectionRequests.CreateNotFoundError(name);
    }

    /// <inheritdoc/>
    public override async Task<SetPlacementResponse> SetPlacement(SetPlacementRequest request, ServerCallContext context)
    {
        var snapshot = await reader.ReadAsync(context);
        var command = PlacementRequests.ToCommand(request, snapshot);
        EnsureCallerMayChoosePool(command.Placement, context);
        if (snapshot.FindCollection(command.Name) is { } collection)
        {
            if (!request.Force)
            {
                EnsureDotStaysRequired(collection, command);
            }

            // The command itself judges a new pool, unless it is forced.
            if (request.RequireEnoughWorkers && (command.Placement.Pool is null || request.Force))
            {
                EnsureEnoughWorkers(snapshot, command.GetRules(collection), command.ReplicationFactor);
            }
        }

        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        return new SetPlacementResponse
        {
            Revision = committed.Snapshot.Revision,
            Warnings = { CallWarnings.Of(context) },
            Rules = committed.Snapshot.FindCollection(command.Name) is { } changed
                ? StateMessages.RulesOf(changed)
                : null,
        };
    }

    /// <inheritdoc/>
    public override async Task<CreateCustomCollectionResponse> CreateCustomCollection(CreateCustomCollectionRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var distance = validator.ParseDistance(request.Distance);
        var rules = request.Rules ?? new PlacementRules();
        var placement = PlacementRequests.ToPlacement(rules);
        placement = placement with { Pool = PoolName.ToStored(placement.Pool) };
        EnsureCallerMayChoosePool(placement, context);
        var options = new CollectionOptions(
            request.Shards, rules.ReplicationFactor, placement, request.DeleteProtected, request.Force);
        var command = new CreateCollection(request.Name, request.Dimension, distance) { Options = options };
        validator.EnsureValid(command);
        await collectionCreator.CreateAsync(command, request, context);
        var response = new CreateCustomCollectionResponse { Warnings = { CallWarnings.Of(context) } };
        if (request.Shards > 1)
        {
            response.Warnings.Add(FanOut.Reminder);
        }

        return response;
    }

    /// <inheritdoc/>
    public override async Task<SetDeleteProtectionResponse> SetDeleteProtection(SetDeleteProtectionRequest request, ServerCallContext context)
    {
        var command = new SetDeleteProtection(request.Collection, request.DeleteProtected);
        new RequestValidator().EnsureValid(command);
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new SetDeleteProtectionResponse();
    }

    /// <inheritdoc/>
    public override async Task<SplitCollectionResponse> SplitCollection(
        SplitCollectionRequest request, ServerCallContext context)
    {
        var skipsBackup = options.BackupDirectory is null;
        var command = new SplitCollection(request.Collection, request.Shards, skipsBackup)
        {
            IsForced = request.Force ? true : null,
        };
        new RequestValidator().EnsureValid(command);
        if (skipsBackup && !request.WithoutBackup)
        {
            throw RpcStatus.FailedPrecondition(
                "this node has no backup folder, and no older backup would know the new shards. "
                + "Start the nodes with -backup-dir, or set without_backup and take a backup afterwards");
        }

        await proposer.ProposeOrThrowAsync(command, request, context);
        return new SplitCollectionResponse();
    }

    /// <inheritdoc/>
    public override async Task<CancelSplitResponse> CancelSplit(CancelSplitRequest request, ServerCallContext context)
    {
        var command = new CancelSplit(request.Collection);
        new RequestValidator().EnsureValid(command);
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new CancelSplitResponse();
    }

    // A pool keeps other tenants away, so a tenant-admin must not put one there.
    private static void EnsureCallerMayChoosePool(CollectionPlacement rules, ServerCallContext context)
    {
        if (rules.Pool is not null && CallerAuthenticator.GetIdentity(context) is { Role: not Role.Operator } caller)
        {
            var reason = $"{caller} may not choose a pool: that needs the role operator";
            throw new RpcException(new Status(StatusCode.PermissionDenied, reason));
        }
    }

    private static void EnsureEnoughWorkers(PlacementSnapshot snapshot, CollectionPlacement rules, int factor)
    {
        var shortage = ChangeWarnings.DescribeWorkerShortage(snapshot, rules, factor);
        if (shortage is not null)
        {
            throw RpcStatus.FailedPrecondition(
                $"{shortage.TrimEnd('.')}. Nothing was changed: correct the rules, or add --force");
        }
    }

    // A new list of capabilities replaces the old one, so it could drop the requirement by mistake.
    private static void EnsureDotStaysRequired(Collection collection, SetCollectionPlacement command)
    {
        var requiresDot = collection.Distance == Distance.Dot
            && collection.Placement.RequiredCapabilities.Contains(WorkerCapability.Dot);
        if (requiresDot && !command.Placement.RequiredCapabilities.Contains(WorkerCapability.Dot))
        {
            throw RpcStatus.FailedPrecondition(
                "the collection uses the distance dot, which workers without the capability dot rank wrongly. "
                + "Nothing was changed: name dot among the required capabilities, or add --force");
        }
    }
}
