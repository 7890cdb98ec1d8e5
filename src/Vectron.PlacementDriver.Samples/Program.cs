using Vectron.PlacementDriver.Samples;

// Usage: dotnet run --project src/Vectron.PlacementDriver.Samples -- gateway|worker|operator [host:port,...]
string[] addresses = args.Length > 1 ? args[1].Split(',') : ["localhost:6001"];
using var shutdown = new CancellationTokenSource();
Console.CancelKeyPress += (_, eventArgs) =>
{
    eventArgs.Cancel = true;
    shutdown.Cancel();
};

switch (args.FirstOrDefault())
{
    case "gateway":
        await GatewaySample.RunAsync(addresses, shutdown.Token);
        break;
    case "worker":
        await WorkerSample.RunAsync(addresses, shutdown.Token);
        break;
    case "operator":
        await OperatorSample.RunAsync(addresses, shutdown.Token);
        break;
    default:
        Console.Error.WriteLine("usage: gateway|worker|operator [host:port,...]");
        return 2;
}

return 0;
