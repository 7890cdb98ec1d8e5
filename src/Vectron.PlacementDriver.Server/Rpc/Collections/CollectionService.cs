using Grpc.Core;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Handles operator calls for individual collections.</summary>
internal sealed class CollectionService(
    StateReader reader, CommandProposer proposer, CollectionCreator collectionCreator)
    : Protocol.Admin.V1.CollectionService.CollectionServiceBase
{
    /// <inheritdoc/>
    public override async Task<PlacementRules> GetPlacement(GetPlacementRequest request, ServerCallContext context)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        var snapshot = await reader.ReadAsync(context);
        return snapshot.Collections.TryGetValue(name, out var collection)
            ? Describe(collection)
            : throw CollectionRequests.CreateNotFoundError(name);
    }

    /// <inheritdoc/>
    public override async Task<SetPlacementResponse> SetPlacement(SetPlacementRequest request, ServerCallContext context)
    {
        var rules = request.Rules ?? throw RpcStatus.InvalidArgument("rules are required");
        var placement = ToPlacement(rules);
        var command = new SetCollectionPlacement(request.Collection, rules.ReplicationFactor, placement, request.Force)
        {
            // Null instead of false keeps the field out of the log entry.
            AcceptsLoss = request.AcceptLoss ? true : null,
        };
        new RequestValidator().EnsureValid(command);
        var snapshot = await reader.ReadAsync(context);
        if (request.RequireEnoughWorkers && snapshot.Collections.ContainsKey(command.Name))
        {
            EnsureEnoughWorkers(snapshot, command);
        }

        var committed = await proposer.ProposeOrThrowAsync(command, request, context);
        return new SetPlacementResponse { Revision = committed.Snapshot.Revision, Warnings = { CallWarnings.Of(context) } };
    }

    /// <inheritdoc/>
    public override async Task<CreateCustomCollectionResponse> CreateCustomCollection(CreateCustomCollectionRequest request, ServerCallContext context)
    {
        var validator = new RequestValidator();
        var distance = validator.ParseDistance(request.Distance);
        var rules = request.Rules ?? new PlacementRules();
        var options = new CollectionOptions(
            request.Shards, rules.ReplicationFactor, ToPlacement(rules), request.DeleteProtected, request.Force);
        var command = new CreateCollection(request.Name, request.Dimension, distance) { Options = options };
        validator.EnsureValid(command);
        await collectionCreator.CreateAsync(command, request, context);
        return new CreateCustomCollectionResponse { Warnings = { CallWarnings.Of(context) } };
    }

    /// <inheritdoc/>
    public override async Task<SetDeleteProtectionResponse> SetDeleteProtection(SetDeleteProtectionRequest request, ServerCallContext context)
    {
        var command = new SetDeleteProtection(request.Collection, request.DeleteProtected);
        new RequestValidator().EnsureValid(command);
        await proposer.ProposeOrThrowAsync(command, request, context);
        return new SetDeleteProtectionResponse();
    }

    private static void EnsureEnoughWorkers(PlacementSnapshot snapshot, SetCollectionPlacement command)
    {
        var shortage = ChangeWarnings.DescribeWorkerShortage(snapshot, command.Placement, command.ReplicationFactor);
        if (shortage is not null)
        {
            throw RpcStatus.FailedPrecondition(
                $"{shortage.TrimEnd('.')}. Nothing was changed: correct the rules, or add --force");
        }
    }

    private static CollectionPlacement ToPlacement(PlacementRules rules) =>
        new([.. rules.RequiredCapabilities], [.. rules.UseZones], [.. rules.AvoidZones]);

    private static PlacementRules Describe(Collection collection) => new()
    {
        ReplicationFactor = collection.ReplicationFactor,
        RequiredCapabilities = { collection.Placement.RequiredCapabilities },
        UseZones = { collection.Placement.UseZones },
        AvoidZones = { collection.Placement.AvoidZones },
    };
}
