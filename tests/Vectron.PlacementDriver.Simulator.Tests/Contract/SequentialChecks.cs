using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract;

/// <summary>The checks for runs that make one call at a time, where each response reflects all earlier calls.</summary>
internal static class SequentialChecks
{
    public static ImmutableArray<IContractCheck> Create() =>
    [
        new StatusCheck(),
        new RegistrationCheck(),
        new WorkerListCheck(),
        new WorkerHealthCheck(),
        new CollectionListCheck(),
        new CollectionStatusCheck(),
        new ShardIdsCheck(),
        new BootstrapCheck(),
        new ShardEpochCheck(),
        new LookupCheck(),
        .. ContractChecks.ForConcurrentCallsWithDeletions(),
    ];
}
