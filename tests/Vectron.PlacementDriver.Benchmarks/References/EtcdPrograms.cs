namespace Vectron.PlacementDriver.Benchmarks.References;

/// <summary>Finds the etcd to compare with: the program that <c>VECTRON_ETCD</c> names, or that on the PATH.</summary>
internal static class EtcdPrograms
{
    private static readonly string? ChosenPath =
        Environment.GetEnvironmentVariable("VECTRON_ETCD") is { Length: > 0 } path ? Path.GetFullPath(path) : null;

    /// <summary>Whether there is an etcd program. Scenarios that do not compare with etcd need none.</summary>
    public static bool IsAvailable => ChosenPath is null ? Programs.IsInstalled("etcd") : File.Exists(ChosenPath);

    /// <summary>Returns the server's program.</summary>
    /// <exception cref="InvalidOperationException">There is no such program.</exception>
    public static string RequireServer()
    {
        if (ChosenPath is null)
        {
            return Programs.Require("etcd", "install the Debian package etcd-server, or set VECTRON_ETCD to a program");
        }

        return File.Exists(ChosenPath)
            ? ChosenPath
            : throw new InvalidOperationException($"VECTRON_ETCD names {ChosenPath}, which is not a file");
    }

    /// <summary>Returns the <c>etcdctl</c> beside the chosen server, or else that on the PATH.</summary>
    /// <exception cref="InvalidOperationException">There is no such program.</exception>
    public static string RequireClient()
    {
        var besideServer = Path.GetDirectoryName(ChosenPath) is { } folder ? Path.Combine(folder, "etcdctl") : null;
        return File.Exists(besideServer)
            ? besideServer
            : Programs.Require("etcdctl", "install the Debian package etcd-client");
    }

    /// <summary>Returns the server's name and version, such as "etcd 3.4.23".</summary>
    public static async Task<string> DescribeAsync()
    {
        // The first line is like "etcd Version: 3.4.23".
        var lines = (await Programs.RunAsync([RequireServer(), "--version"])).Split('\n');
        return $"etcd {lines[0].Split(' ')[^1]}";
    }
}
