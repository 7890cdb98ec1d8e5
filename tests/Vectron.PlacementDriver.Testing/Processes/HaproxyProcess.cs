using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>The real HAProxy, as Debian installs it.</summary>
public sealed class HaproxyProcess : IAsyncDisposable
{
    private const string Program = "/usr/sbin/haproxy";

    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("vectron-haproxy-");
    private readonly ConcurrentQueue<string?> output = [];
    private readonly Process process;

    /// <summary>Starts HAProxy with a configuration, and adds a socket for its statistics.</summary>
    public HaproxyProcess(string config, string address)
    {
        Address = address;
        var file = Path.Combine(directory.FullName, "haproxy.cfg");
        File.WriteAllText(file, $"global\n    stats socket {SocketPath}\n{config}");
        var startInfo = new ProcessStartInfo(Program, ["-db", "-f", file]) { RedirectStandardError = true };

        // Keeps the system's resolver from asking this machine's DNS servers about the tests' names.
        startInfo.Environment["RES_OPTIONS"] = "attempts:0";
        process = Process.Start(startInfo)!;
        process.ErrorDataReceived += (_, line) => output.Enqueue(line.Data);
        process.BeginErrorReadLine();
    }

    /// <summary>Why HAProxy cannot run here; null if it can.</summary>
    public static string? SkipReason => File.Exists(Program) ? null : "needs haproxy";

    /// <summary>The host:port that clients dial.</summary>
    public string Address { get; }

    /// <summary>HAProxy's warnings, which include each change of a server's state.</summary>
    public string Output => string.Join('\n', output);

    private string SocketPath => Path.Combine(directory.FullName, "stats");

    /// <summary>Starts HAProxy with what <c>vectron-pd haproxy-config</c> prints, and waits until it finds all nodes ready.</summary>
    /// <param name="nodes">All members, ordered by id.</param>
    /// <param name="arguments">Further arguments of the command.</param>
    /// <param name="edit">Changes the configuration.</param>
    public static async Task<HaproxyProcess> StartAsync(IReadOnlyList<DriverProcess> nodes, string[]? arguments = null, Func<string, string>? edit = null)
    {
        var address = $"127.0.0.1:{FreePorts.Take()}";
        var httpPorts = string.Join(',', nodes.Select(node => node.Addresses.Http.Split(':')[^1]));

        // The command fails until every node has announced its address.
        var (_, config, _) = await Eventually.ResultAsync(
            () => RunCliAsync(["haproxy-config", "--address", nodes[0].Addresses.Grpc, "--http-port", httpPorts, "--listen", address, .. arguments ?? []]),
            run => run.ExitCode == 0);
        var proxy = new HaproxyProcess(edit?.Invoke(config) ?? config, address);
        try
        {
            await proxy.WaitUntilUpAsync([.. nodes.SelectMany(node => new[] { $"pd{node.NodeId}", $"pd{node.NodeId}-stale" })]);
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sends the signal that a reload sends to the old process, and waits until that has ended.</summary>
    public Task SoftStopAsync()
    {
        Signals.Send(process.Id, Signals.User1);
        return process.WaitForExitAsync().WaitAsync(Eventually.Limit);
    }

    /// <summary>Waits until the given servers have passed their latest checks.</summary>
    public Task WaitUntilUpAsync(params string[] servers) => Eventually.TrueAsync(
        async () => !servers.Except((await ReadServersAsync()).Where(server => server.Status == "UP").Select(server => server.Name)).Any(), () => Output);

    /// <summary>Returns the servers that clients may be sent to, with their states and open connections.</summary>
    public async Task<(string Name, string Status, int Connections)[]> ReadServersAsync()
    {
        process.HasExited.Should().BeFalse(Output);
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath));
        await socket.SendAsync("show stat\n"u8.ToArray());
        using var reader = new StreamReader(new NetworkStream(socket));
        var rows = (await reader.ReadToEndAsync()).Split('\n').Select(line => line.Split(',')).ToArray();
        var (status, connections) = (Array.IndexOf(rows[0], "status"), Array.IndexOf(rows[0], "scur"));
        return
        [
            .. rows.Where(row => row is ["vectron-pd", not ("FRONTEND" or "BACKEND"), ..])
                .Select(row => (row[1], row[status], int.Parse(row[connections], System.Globalization.CultureInfo.InvariantCulture))),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
        directory.Delete(recursive: true);
    }

    // A copy beside these tests would lack the libraries that ASP.NET Core provides to the tests but not to the CLI.
    private static string GetBuiltCliPath()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        var project = Path.Combine(Repository.Root, "src", "Vectron.PlacementDriver.Cli");
        return Path.Combine(project, "bin", output.Parent!.Name, output.Name, "vectron-pd.dll");
    }

    private static async Task<(int ExitCode, string Output, string Errors)> RunCliAsync(string[] arguments)
    {
        var program = TestedPrograms.Folder is null ? GetBuiltCliPath() : TestedPrograms.Cli;
        using var cli = Process.Start(new ProcessStartInfo(TestedPrograms.GetLauncher(program), [program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var texts = await Task.WhenAll(cli.StandardOutput.ReadToEndAsync(), cli.StandardError.ReadToEndAsync());
        await cli.WaitForExitAsync();
        cli.ExitCode.Should().NotBe(2, "the command should be used correctly, but it printed: {0}", texts[1]);
        return (cli.ExitCode, texts[0], texts[1]);
    }
}
