using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>The part of a <see cref="StandInWorker"/> that reports to the driver, and obeys its lists.</summary>
internal interface IStandInHost
{
    HeartbeatRequest CreateHeartbeat();

    void Apply(string list);
}
