using System.Threading.Channels;
using Google.Protobuf;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>
/// A real driver, reached over gRPC. Calls run in the background. Their results are queued for the thread that runs the
/// timeline (the simulation's event queue). Faults and changes of settings are left to the user, who gets a prompt.
/// </summary>
internal sealed class RemoteDriver(PlacementDriverClient client, Action<string> promptUser) : IDriver
{
    private readonly Channel<Action> pendingCallbacks = Channel.CreateUnbounded<Action>();

    /// <summary>The callbacks of completed calls, waiting to run on the timeline's thread.</summary>
    public ChannelReader<Action> PendingCallbacks => pendingCallbacks.Reader;

    /// <inheritdoc/>
    public void Send(IMessage request, Action<DriverCallResult> onCompleted) => _ = SendAsync(request, onCompleted);

    /// <inheritdoc/>
    public void InjectFault(DriverFault fault, TimeSpan duration)
    {
        var seconds = duration.TotalSeconds;
        var instruction = fault switch
        {
            DriverFault.LeaderKilled => $"now kill the driver's leader, and start it again after {seconds:0} s",
            DriverFault.Backup => "now take a backup of the driver",
            DriverFault.Restore => $"now destroy the driver, and after {seconds:0} s "
                + "restore the backup into a new cluster at the same addresses",
            DriverFault.LeaveFreeze => "now unfreeze the cluster",
            DriverFault.ForceLeaveFreeze => "now run 'vectron-pd freeze leave --force'",
            DriverFault.Freeze => "now run 'vectron-pd freeze declare'",

            // The only other fault is SilentRestore.
            _ => "now replace the driver's data with the backup, without telling the driver that it was restored",
        };
        promptUser(instruction);
    }

    /// <inheritdoc/>
    public void ChangeSetting(string setting, long value) =>
        promptUser(FormattableString.Invariant($"now run 'vectron-pd settings set {setting}={value}'"));

    /// <inheritdoc/>
    public void SetReplicationFactor(string collection, int replicationFactor, bool acceptsLoss)
    {
        var option = acceptsLoss ? "--accept-loss" : "--wait";
        var options = FormattableString.Invariant($"--replication-factor {replicationFactor} {option}");
        promptUser($"now run {ShellCommand.Of("placement set", collection, options)}");
    }

    private async Task SendAsync(IMessage request, Action<DriverCallResult> onCompleted)
    {
        DriverCallResult result;
        try
        {
            result = new DriverCallResult(await CallAsync(request));
        }
        catch (PlacementDriverException failure)
        {
            result = new DriverCallResult(Response: null, failure.StatusCode, failure.Detail);
        }

        await pendingCallbacks.Writer.WriteAsync(() => onCompleted(result));
    }

    private async Task<IMessage> CallAsync(IMessage request) => request switch
    {
        HeartbeatRequest heartbeat => (await client.HeartbeatAsync(heartbeat)).Value,
        RegisterWorkerRequest register => (await client.RegisterWorkerAsync(register)).Value,
        DrainWorkerRequest drain => (await client.DrainWorkerAsync(drain)).Value,
        RemoveWorkerRequest remove => (await client.RemoveWorkerAsync(remove)).Value,
        Protocol.Admin.V1.SetMaintenanceRequest maintenance => (await client.Admin.SetMaintenanceAsync(maintenance)).Value,
        Protocol.Admin.V1.DecommissionWorkersRequest ids => (await client.Admin.DecommissionWorkersAsync(ids)).Value,
        Protocol.Admin.V1.UndrainWorkerRequest undrain => (await client.Admin.UndrainWorkerAsync(undrain)).Value,
        Protocol.Admin.V1.DeclareDiskLostRequest loss => (await client.Admin.DeclareDiskLostAsync(loss)).Value,
        Protocol.Admin.V1.CanStopRequest canStop => (await client.Admin.CanStopAsync(canStop)).Value,
        Protocol.Admin.V1.DescribeCopiesRequest copies => (await client.Admin.DescribeCopiesAsync(copies)).Value,
        Protocol.Admin.V1.RecordScrubRequest scrub => (await client.Admin.RecordScrubAsync(scrub)).Value,
        Protocol.Admin.V1.RepairCopiesRequest repair => (await client.Admin.RepairCopiesAsync(repair)).Value,
        Protocol.Admin.V1.SplitCollectionRequest split => (await client.Admin.SplitCollectionAsync(split)).Value,
        Protocol.Admin.V1.SetWorkerPoolRequest pool => (await client.Admin.SetWorkerPoolAsync(pool)).Value,
        Protocol.Admin.V1.SetPlacementRequest rules => (await client.Admin.SetPlacementAsync(rules)).Value,
        RebalanceRequest rebalance => (await client.RebalanceAsync(rebalance)).Value,
        ListWorkersRequest list => (await client.ListWorkersAsync(list)).Value,
        CreateCollectionRequest create => (await client.CreateCollectionAsync(create)).Value,
        DeleteCollectionRequest delete => (await client.DeleteCollectionAsync(delete)).Value,
        GetCollectionStatusRequest status =>
            (await client.GetCollectionStatusAsync(status)).Value,
        _ => throw new ArgumentException($"{request.Descriptor.Name} is not supported in scenarios", nameof(request)),
    };
}
