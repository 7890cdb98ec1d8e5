using System.Net;
using System.Net.Sockets;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.References;

/// <summary>Runs <see cref="EmptyCallServer"/> in its own process, just like a driver node.</summary>
internal sealed class EmptyCallProcess : IAsyncDisposable
{
    private readonly ChildProcess process;

    private EmptyCallProcess(ChildProcess process, string address)
    {
        this.process = process;
        Address = address;
    }

    /// <summary>The address, as host:port.</summary>
    public string Address { get; }

    /// <summary>The process id.</summary>
    public int ProcessId => process.Id;

    /// <summary>Starts the process and waits until it listens.</summary>
    public static async Task<EmptyCallProcess> StartAsync()
    {
        var port = FreePorts.Take();
        var process = Programs.AreNative ? ChildProcess.Start(FindNativeProgram(), $"{port}") : ChildProcess.StartSelf("empty-call", $"{port}");
        await Eventually.TrueAsync(
            async () =>
            {
                using var probe = new TcpClient();
                await probe.ConnectAsync(IPAddress.Loopback, port);
                return true;
            },
            () => $"the empty-call server should start listening; it printed:\n{process.LastLines}");
        return new EmptyCallProcess(process, $"127.0.0.1:{port}");
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => process.DisposeAsync();

    // Native nodes are compared only with a native server.
    private static string FindNativeProgram() => Path.Combine(TestedPrograms.Folder!, "emptyserver", "empty-server") is var path && File.Exists(path)
        ? path
        : throw new InvalidOperationException($"{path} is missing: run .ci/native {TestedPrograms.Folder} EmptyServer");
}
