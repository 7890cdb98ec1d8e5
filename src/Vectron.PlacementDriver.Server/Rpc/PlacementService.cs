using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.Server.Rpc.Rerankers;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Contract = Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Server.Rpc;

/// <summary>
/// The service that workers, gateways and operators call. Each method validates and maps the request, reads or proposes
/// through the replication layer, and maps the result. The class is split into one file per subject.
/// </summary>
internal sealed partial class PlacementService(
    ReplicationCalls calls, IReplicationHost replication, AssignmentCache assignments, RerankerRoundRobin rerankers, WorkerAddresses addresses, TimeProvider time, ILogger<PlacementService> logger)
    : Contract.PlacementService.PlacementServiceBase;
