using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>The option <c>--http-port</c>. The nodes do not announce their HTTP ports.</summary>
internal static class HttpPorts
{
    /// <summary>The option.</summary>
    public static Option<string> Option { get; } = new("--http-port")
    {
        Description = "The port of the nodes' -http-addr, or one port for each member in the order of their ids",
        DefaultValueFactory = _ => "8001",
        HelpName = "port,...",
    };

    /// <summary>Returns the ports on the command line.</summary>
    /// <exception cref="UsageException">A port is wrong.</exception>
    public static int[] Parse(Session session)
    {
        var text = session.Get(Option)!;
        var ports = new List<int>();
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!ushort.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port == 0)
            {
                throw new UsageException(
                    $"--http-port is '{text}', must be one or more ports from 1 to 65535, separated by commas");
            }

            ports.Add(port);
        }

        return [.. ports];
    }

    /// <summary>Pairs each member with its port, in the order of their ids.</summary>
    /// <exception cref="UsageException">The ports do not fit the members.</exception>
    public static (NodeStatus Member, int Port)[] Assign(NodeStatus[] members, int[] ports)
    {
        var isOnePortForAll = ports.Length == 1;
        if (!isOnePortForAll && ports.Length != members.Length)
        {
            throw new UsageException($"--http-port has {ports.Length} ports for {Plural.Of(members.Length, "member")}: "
                + "give one port, or one for each member");
        }

        var memberPorts = isOnePortForAll ? Enumerable.Repeat(ports[0], members.Length) : ports;
        var pairs = members.OrderBy(member => member.NodeId).Zip(memberPorts).ToArray();
        EnsureDistinctAddresses(pairs);
        return pairs;
    }

    private static void EnsureDistinctAddresses((NodeStatus Member, int Port)[] pairs)
    {
        var nodeIds = new Dictionary<string, ulong>(StringComparer.OrdinalIgnoreCase);
        foreach (var (member, port) in pairs)
        {
            if (ProxyTarget.TrySplit(member.GrpcAddress) is not var (host, _))
            {
                continue;
            }

            var address = $"{host}:{port}";
            if (!nodeIds.TryAdd(address, member.NodeId))
            {
                throw new UsageException(
                    $"nodes {nodeIds[address]} and {member.NodeId} both run on {host}, "
                    + $"so port {port} cannot check both: "
                    + "give --http-port one port for each member, for example 8001,8002,8003");
            }
        }
    }
}
