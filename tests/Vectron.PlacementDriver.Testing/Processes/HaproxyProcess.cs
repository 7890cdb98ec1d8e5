using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;

namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>The real HAProxy, as Debian installs it. The variable VECTRON_HAPROXY can name another program.</summary>
public sealed class HaproxyProcess : IAsyncDisposable
{
    private static readonly string Program =
        Environment.GetEnvironmentVariable("VECTRON_HAPROXY") ?? "/usr/sbin/haproxy";

    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("vectron-haproxy-");
    private readonly ConcurrentQueue<string?> output = [];
    private readonly List<Process> replacedProcesses = [];
    private Process process;

    /// <summary>Starts HAProxy with a configuration, and adds a socket for its statistics.</summary>
    public HaproxyProcess(string config, string address, params string[] arguments)
    {
        Address = address;
        WriteConfig(config);
        process = Start(arguments);
    }

    /// <summary>Why HAProxy cannot run here; null if it can.</summary>
    public static string? SkipReason =>
        OperatingSystem.IsLinux() && File.Exists(Program) ? null : "needs Linux and haproxy";

    /// <summary>The host:port that clients dial.</summary>
    public string Address { get; }

    /// <summary>HAProxy's warnings, which include each change of a server's state.</summary>
    public string Output => string.Join('\n', output);

    private string SocketPath => Path.Combine(directory.FullName, "stats");

    private string ConfigPath => Path.Combine(directory.FullName, "haproxy.cfg");

    /// <summary>Runs <c>haproxy -c</c>, and fails the test if that reports an error or a warning.</summary>
    public static async Task AssertValidAsync(string config)
    {
        await using var check = new HaproxyProcess(config, address: "", "-c", "-dW");
        await check.process.WaitForExitAsync().WaitAsync(Eventually.Limit);
        check.process.ExitCode.Should().Be(0, "HAProxy should accept\n{0}\nbut it printed:\n{1}", config, check.Output);
    }

    /// <summary>Starts HAProxy with what <c>vectron-pd haproxy-config</c> prints, and waits until it finds all nodes ready.</summary>
    /// <param name="nodes">All members, ordered by id.</param>
    /// <param name="arguments">Further arguments of the command.</param>
    /// <param name="edit">Changes the configuration.</param>
    public static async Task<HaproxyProcess> StartAsync(IReadOnlyList<DriverProcess> nodes, string[]? arguments = null, Func<string, string>? edit = null)
    {
        var address = $"127.0.0.1:{FreePorts.Take()}";
        var config = await WriteConfigAsync(nodes, address, arguments ?? []);
        var proxy = new HaproxyProcess(edit?.Invoke(config) ?? config, address);
        try
        {
            // A worker's proxy has no stale role.
            var servers = nodes.SelectMany(node => new[] { $"pd{node.NodeId}", $"pd{node.NodeId}-stale" })
                .Where(server => config.Contains($"server {server} ", StringComparison.Ordinal));
            await proxy.WaitUntilUpAsync([.. servers]);
            return proxy;
        }
        catch
        {
            await proxy.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Reloads as the haproxy service does: a new process reads all files again, and takes over the listening sockets.
    /// The old process may still have connections when this method returns.
    /// </summary>
    /// <param name="config">The new configuration; null to keep the present one.</param>
    public async Task ReloadAsync(string? config = null)
    {
        if (config is not null)
        {
            WriteConfig(config);
        }

        var oldProcess = process;
        replacedProcesses.Add(oldProcess);
        process = Start(["-x", SocketPath, "-sf", $"{oldProcess.Id}"]);
        var stopNotice = $"({oldProcess.Id}) : Proxy vectron-pd stopped";
        await Eventually.TrueAsync(
            () => Task.FromResult(Output.Contains(stopNotice, StringComparison.Ordinal)), () => Output);
    }

    /// <summary>
    /// Reloads with another listener, whose address is taken. The new process makes the old one pause its listeners,
    /// then makes it resume them, and ends.
    /// </summary>
    public async Task FailToReloadAsync(string takenAddress)
    {
        await File.AppendAllTextAsync(ConfigPath, $"\nlisten taken\n    bind {takenAddress}\n");
        var newProcess = Start(["-x", SocketPath, "-sf", $"{process.Id}"]);
        replacedProcesses.Add(newProcess);
        await newProcess.WaitForExitAsync().WaitAsync(Eventually.Limit);
        Output.Should().Contain("cannot bind");
    }

    /// <summary>Returns what <c>vectron-pd haproxy-config</c> prints for a proxy that listens on an address.</summary>
    public static async Task<string> WriteConfigAsync(
        IReadOnlyList<DriverProcess> nodes, string address, string[] arguments)
    {
        var httpPorts = string.Join(',', nodes.Select(node => node.Addresses.Http.Split(':')[^1]));
        string[] command =
            ["haproxy-config", "--address", nodes[0].Addresses.Grpc, "--http-port", httpPorts, "--listen", address];

        // The command fails until every node has announced its address.
        var (_, config, _) = await Eventually.ResultAsync(
            () => RunCliAsync([.. command, .. arguments]), run => run.ExitCode == 0);
        return config;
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
    public Task<(string Name, string Status, int Connections)[]> ReadServersAsync() => ReadSectionAsync("vectron-pd");

    /// <summary>Returns the servers of a section. In HTTP mode, each call counts as a connection.</summary>
    public async Task<(string Name, string Status, int Connections)[]> ReadSectionAsync(string section)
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
            .. rows.Where(row => row[0] == section && row[1] is not ("FRONTEND" or "BACKEND"))
                .Select(row => (row[1], row[status], int.Parse(row[connections], System.Globalization.CultureInfo.InvariantCulture))),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var started in replacedProcesses.Append(process))
        {
            started.Kill();
            await started.WaitForExitAsync();
            started.Dispose();
        }

        directory.Delete(recursive: true);
    }

    private void WriteConfig(string config) =>
        File.WriteAllText(ConfigPath, $"global\n    stats socket {SocketPath} expose-fd listeners\n{config}");

    private Process Start(string[] arguments)
    {
        var startInfo = new ProcessStartInfo(Program, ["-db", "-f", ConfigPath, .. arguments])
        {
            RedirectStandardError = true,
        };

        // Keeps the system's resolver from asking this machine's DNS servers about the tests' names.
        startInfo.Environment["RES_OPTIONS"] = "attempts:0";
        var started = Process.Start(startInfo)!;
        started.ErrorDataReceived += (_, line) => output.Enqueue(line.Data);
        started.BeginErrorReadLine();
        return started;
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
