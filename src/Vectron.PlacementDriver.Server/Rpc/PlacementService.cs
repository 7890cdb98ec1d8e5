using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.LostStates;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Collections;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Contract = Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>
/// The service that workers, gateways and operators call. Each method validates the request, reads the state or
/// proposes a command through the replication layer, and builds the response. The class has one file per topic.
/// </summary>
internal sealed partial class PlacementService(
    StateReader reader, RouteReader routes, ListResponder lists, CommandProposer proposer, ForecastRunner forecasts,
    IReplicationHost replication, AssignmentCache assignmentCache, CollectionStatusCache statusCache,
    CollectionCreator collectionCreator, RerankerRoundRobin rerankerPicker, WorkerAddressChecker addressChecker,
    LostStateGuard lostStateGuard, TimeProvider time, ILogger<PlacementService> logger)
    : Contract.PlacementService.PlacementServiceBase;
