using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Converts requests that change a collection's rules.</summary>
internal static class PlacementRequests
{
    /// <summary>Converts and validates a request.</summary>
    public static SetCollectionPlacement ToCommand(SetPlacementRequest request, PlacementSnapshot snapshot)
    {
        var command = request.Changes is null ? ReplaceAllRules(request) : ChangeNamedRules(request, snapshot);

        // Naming the present pool changes nothing, and so needs neither a role nor a feature level.
        var pool = request.Changes?.Pool ?? request.Rules.Pool;
        var changesPool = pool.Length > 0 && pool != PoolName.Of(snapshot.FindCollection(command.Name)?.Placement.Pool);

        // Null instead of false keeps a field out of the log entry.
        return new RequestValidator().EnsureValid(command with
        {
            Placement = command.Placement with { Pool = changesPool ? pool : null },
            ForcesPool = changesPool && request.Force ? true : null,
            AcceptsLoss = request.AcceptLoss ? true : null,
        });
    }

    /// <summary>Converts the rules other than the replication factor.</summary>
    public static CollectionPlacement ToPlacement(PlacementRules rules) =>
        new([.. rules.RequiredCapabilities], [.. rules.UseZones], [.. rules.AvoidZones])
        {
            Pool = rules.Pool.Length == 0 ? null : rules.Pool,
        };

    private static SetCollectionPlacement ReplaceAllRules(SetPlacementRequest request)
    {
        var rules = request.Rules ?? throw RpcStatus.InvalidArgument("rules are required");
        return new(request.Collection, rules.ReplicationFactor, ToPlacement(rules), request.Force);
    }

    // The command holds all rules, because the checks of workers and memory need them.
    private static SetCollectionPlacement ChangeNamedRules(SetPlacementRequest request, PlacementSnapshot snapshot)
    {
        var name = CollectionRequests.RequireValidName(request.Collection);
        var current = snapshot.FindCollection(name) ?? throw CollectionRequests.CreateNotFoundError(name);
        var changes = request.Changes;
        var named = new NamedRules(
            changes.HasReplicationFactor,
            RequiredCapabilities: changes.RequiredCapabilities is not null,
            UseZones: changes.UseZones is not null,
            AvoidZones: changes.AvoidZones is not null);
        var placement = new CollectionPlacement(
            ToList(changes.RequiredCapabilities) ?? current.Placement.RequiredCapabilities,
            ToList(changes.UseZones) ?? current.Placement.UseZones,
            ToList(changes.AvoidZones) ?? current.Placement.AvoidZones);
        var factor = named.ReplicationFactor ? changes.ReplicationFactor : current.ReplicationFactor;

        // An even factor that stays was accepted when it was set.
        return new SetCollectionPlacement(name, factor, placement, Forced: request.Force || !named.ReplicationFactor)
        {
            Only = named,
        };
    }

    private static ImmutableArray<string>? ToList(RuleValues? rule) => rule?.Values.ToImmutableArray();
}
