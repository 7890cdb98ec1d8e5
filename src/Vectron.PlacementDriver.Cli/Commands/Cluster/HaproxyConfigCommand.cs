using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Proxying;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>haproxy-config</c>: prints the configuration of a proxy that keeps workers and gateways on a working node.</summary>
internal static class HaproxyConfigCommand
{
    /// <summary>Builds the command. It works without a leader, so that a proxy can be set up during an outage.</summary>
    public static Command Build()
    {
        var httpPorts = new Option<string>("--http-port")
        {
            Description = "The port of the nodes' -http-addr, or one port for each member in the order of their ids",
            DefaultValueFactory = _ => "8001",
            HelpName = "port,...",
        };
        var listen = new Option<string>("--listen")
        {
            Description = "The address at which HAProxy accepts clients",
            DefaultValueFactory = _ => "127.0.0.1:6000",
            HelpName = "host:port",
        };
        var user = new Option<string>("--user")
        {
            Description = "The name of the user and group that HAProxy switches to after root has started it",
            HelpName = "name",
        };
        return new Command(
            "haproxy-config",
            "Prints a configuration of HAProxy, through which workers and gateways should dial the nodes")
        {
            httpPorts, listen, user,
        }.WithReport((session, cancellationToken) =>
        {
            var ports = ParsePorts(session.Get(httpPorts)!);
            return RunAsync(session, ports, session.Get(listen)!, session.Get(user), cancellationToken);
        });
    }

    private static async Task<Report> RunAsync(
        Session session, int[] httpPorts, string listenAddress, string? user, CancellationToken cancellationToken)
    {
        if (user is not null && !IsUserName(user))
        {
            throw new UsageException($"--user is '{user}', must be the name of a user, for example haproxy");
        }

        var bindAddress = ParseListenAddress(listenAddress);
        var status = await session.FetchLocalStatusAsync(cancellationToken);
        var targets = GetTargets(status, httpPorts);
        var checks = await Task.WhenAll(targets.Select(target => ProxyTargetCheck.RunAsync(target, cancellationToken)));
        var knowsLeader = status.LeaderNodeId != 0;
        if (!knowsLeader)
        {
            CommandOutput.WriteNote(
                $"warning: node {status.AnsweringNodeId} knows no leader, so its list of members may be out of date");
        }

        foreach (var warning in checks.SelectMany(check => check.Warnings))
        {
            CommandOutput.WriteNote($"warning: {warning}");
        }

        var usesTls = GlobalOptions.UsesTls(session.ParseResult);
        var checkedTargets = checks.Select(check => check.Target).ToArray();
        return new HaproxyConfigReport(HaproxyConfig.Write(checkedTargets, bindAddress, usesTls, user));
    }

    /// <summary>Pairs each member with its health port.</summary>
    /// <exception cref="UsageException">The ports do not fit the members.</exception>
    /// <exception cref="RefusedException">A member or its address is not known.</exception>
    internal static ProxyTarget[] GetTargets(GetClusterStatusResponse status, int[] httpPorts)
    {
        var members = status.GetMembers();
        if (members.Length == 0)
        {
            throw new RefusedException($"node {status.AnsweringNodeId} does not know the members yet: ask another node, or retry once the cluster has formed");
        }

        var isOnePortForAll = httpPorts.Length == 1;
        if (!isOnePortForAll && httpPorts.Length != members.Length)
        {
            throw new UsageException($"--http-port has {httpPorts.Length} ports for {Plural.Of(members.Length, "member")}: give one port, or one for each member");
        }

        var memberPorts = isOnePortForAll ? Enumerable.Repeat(httpPorts[0], members.Length) : httpPorts;
        var targets = members.OrderBy(member => member.NodeId).Zip(memberPorts, CreateTarget).ToArray();
        EnsureDistinctHealthAddresses(targets);
        return targets;
    }

    private static ProxyTarget CreateTarget(NodeStatus member, int httpPort)
    {
        var (host, port) = TrySplit(member.GrpcAddress)
            ?? throw new RefusedException($"node {member.NodeId} has not announced a usable gRPC address: "
                + "retry a few seconds after it has started, or remove it");
        return new ProxyTarget(member.NodeId, host, port, httpPort);
    }

    private static void EnsureDistinctHealthAddresses(ProxyTarget[] targets)
    {
        foreach (var sameAddress in targets.GroupBy(target => (target.Host.ToUpperInvariant(), target.HttpPort)))
        {
            if (sameAddress.ToArray() is [var first, var second, ..])
            {
                throw new UsageException(
                    $"nodes {first.NodeId} and {second.NodeId} both run on {first.Host}, "
                    + $"so port {first.HttpPort} cannot check both: "
                    + "give --http-port one port for each member, for example 8001,8002,8003");
            }
        }
    }

    private static string ParseListenAddress(string text)
    {
        // An address such as ":6000" means all interfaces.
        var isPortOnly = text.LastIndexOf(':') == 0;
        var address = isPortOnly ? $"0.0.0.0{text}" : text;
        var (host, port) = TrySplit(address)
            ?? throw new UsageException($"--listen is '{text}', must be host:port, for example 127.0.0.1:6000");
        return $"{host}:{port}";
    }

    private static bool IsUserName(string text) => text.Any(char.IsAsciiLetter)
        && text.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_');

    private static int[] ParsePorts(string text)
    {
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

    private static (string Host, int Port)? TrySplit(string address)
    {
        var (writtenHost, port) = AddressParser.Split(address);
        var host = writtenHost.Trim('[', ']');
        var hasPort = port > 0;
        return hasPort && IsSafeHost(host) ? (host, port) : null;
    }

    // The host becomes part of a configuration file, so it may have no character that means something there.
    private static bool IsSafeHost(string host) => host.Length > 0
        && host.All(character => char.IsAsciiLetterOrDigit(character) || character is '.' or '-' or '_' or ':');
}
