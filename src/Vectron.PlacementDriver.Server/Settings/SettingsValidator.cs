using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>Finds settings that are valid individually but contradict each other.</summary>
internal sealed class SettingsValidator(SettingValues values, SettingErrors errors)
{
    /// <summary>Reports every contradiction.</summary>
    public void Validate(PlacementDriverOptions options, bool isInsecure)
    {
        foreach (var key in values.UnknownKeys)
        {
            errors.AddUnknownKey(key);
        }

        foreach (var setting in values.Nested)
        {
            errors.AddNestedValue(setting);
        }

        CheckListeners(options, isInsecure);
        CheckSecurity(options);
        CheckAdvertisedGrpcAddress(options);
        CheckAdvertisedRaftAddress(options);
        CheckMembers(options);
        CheckRaftListenAddress(options);
        CheckTimings(options);
        CheckInitialClusterSettings(options);
    }

    private void CheckListeners(PlacementDriverOptions options, bool isInsecure)
    {
        var listeners = new List<(Setting Setting, HostPort Address)>
        {
            (NodeSettings.GrpcAddr, options.GrpcListen),
            (NodeSettings.RaftAddr, options.RaftListen),
        };

        // The default HTTP address needs no check: it is on localhost, and the node runs without HTTP if it is taken.
        if (options is { HttpListen: { } http, HttpIsOptional: false })
        {
            listeners.Add((NodeSettings.HttpAddr, http));
        }

        var isLimitedToLoopback = options.Tls is null && !isInsecure;
        for (var i = 0; i < listeners.Count; i++)
        {
            var (setting, address) = listeners[i];
            if (isLimitedToLoopback && !address.IsLoopback)
            {
                AddError(setting, "accepts plain text from other machines: turn on TLS (-tls-cert, -tls-key and -tls-ca), use localhost, or set -insecure if the network is trusted");
            }

            if (!IsAlreadyReportedInvalid(address))
            {
                CheckPortClashes(setting, address, earlierListeners: listeners.Take(i));
            }
        }
    }

    // SettingReader reports an address that it cannot read, and replaces it with a placeholder on port 0.
    private static bool IsAlreadyReportedInvalid(HostPort address) => address.Port == 0;

    private void CheckPortClashes(
        Setting setting, HostPort address, IEnumerable<(Setting Setting, HostPort Address)> earlierListeners)
    {
        foreach (var (otherSetting, otherAddress) in earlierListeners)
        {
            if (otherAddress.Overlaps(address))
            {
                var otherFlag = $"-{otherSetting.Flag} = {Quote(otherSetting)}";
                AddError(setting, $"clashes with {otherFlag}: each needs a port of its own");
            }
        }
    }

    private void CheckSecurity(PlacementDriverOptions options)
    {
        if (options.AuthTokensFile is not null && options.Tls is null)
        {
            AddError(NodeSettings.AuthTokens, "needs -tls-cert, -tls-key and -tls-ca: without TLS, tokens would be sent unencrypted");
        }
    }

    private void CheckAdvertisedGrpcAddress(PlacementDriverOptions options)
    {
        if (options.GrpcAdvertised.IsWildcard)
        {
            var isAdvertisedAddressSet = HasText(NodeSettings.AdvertiseGrpcAddr);
            var wrongSetting = isAdvertisedAddressSet ? NodeSettings.AdvertiseGrpcAddr : NodeSettings.GrpcAddr;
            AddError(
                wrongSetting,
                "is a wildcard, which clients cannot dial: set the address for clients with -advertise-grpc-addr");
        }
    }

    // The other nodes dial this node's entry in -initial-members, which is also the default advertised address.
    private void CheckAdvertisedRaftAddress(PlacementDriverOptions options)
    {
        var isAdvertisedAddressSet = HasText(NodeSettings.AdvertiseRaftAddr);
        if (isAdvertisedAddressSet && options.RaftAdvertised.IsWildcard)
        {
            AddError(NodeSettings.AdvertiseRaftAddr, "is a wildcard, which other nodes cannot dial");
            return;
        }

        var ownMember = FindOwnMember(options);
        if (ownMember is null || IsAlreadyReportedInvalid(options.RaftAdvertised))
        {
            return;
        }

        if (ownMember.RaftAddress != options.RaftAdvertised)
        {
            AddError(
                NodeSettings.AdvertiseRaftAddr,
                $"must equal this node's entry in -initial-members ({ownMember.RaftAddress}), "
                + "which the other nodes dial");
        }
    }

    // A call to this node's entry in -initial-members must arrive at the address on which the node listens.
    private void CheckRaftListenAddress(PlacementDriverOptions options)
    {
        var ownMember = FindOwnMember(options);
        if (ownMember is null || IsAlreadyReportedInvalid(options.RaftListen))
        {
            return;
        }

        var listensOnAnotherPort = ownMember.RaftAddress.Port != options.RaftListen.Port;
        if (listensOnAnotherPort && !HasText(NodeSettings.AdvertiseRaftAddr))
        {
            ReportDifferentRaftPort(ownMember.RaftAddress);
        }

        var isOnlyNode = options.InitialMembers.Length == 1;
        if (isOnlyNode)
        {
            return;
        }

        if (options.RaftListen.IsLoopback && !ownMember.RaftAddress.IsLoopback)
        {
            AddError(
                NodeSettings.RaftAddr,
                $"is reachable only from this machine, but the other nodes dial {ownMember.RaftAddress}");
        }

        var hasRemoteMember = options.InitialMembers.Any(member => !member.RaftAddress.IsLoopback);
        if (ownMember.RaftAddress.IsLoopback && hasRemoteMember)
        {
            AddError(
                NodeSettings.InitialMembers,
                $"\"{ownMember}\" is a loopback address, which nodes on other machines cannot reach");
        }
    }

    private void ReportDifferentRaftPort(HostPort dialedAddress)
    {
        var problem = $"listens on a different port than this node's entry in -initial-members ({dialedAddress})";
        var advice = $"if a proxy or a port mapping is in between, set -advertise-raft-addr {dialedAddress}";
        if (!values[NodeSettings.AdvertiseRaftAddr].IsExplicit)
        {
            AddError(NodeSettings.RaftAddr, $"{problem}; {advice}");
            return;
        }

        // Existing nodes may run behind a port mapping with an empty -advertise-raft-addr, and must still start.
        var listenValue = values[NodeSettings.RaftAddr];
        errors.AddDoubt($"{listenValue.Name} = {SettingErrors.Quote(listenValue)} {problem}", advice);
    }

    private void CheckMembers(PlacementDriverOptions options)
    {
        var members = options.InitialMembers;

        // The list is empty only if no entry could be read, and those errors have already been reported.
        if (members.IsEmpty)
        {
            return;
        }

        if (members.Length is not (1 or 3 or 5))
        {
            AddError(
                NodeSettings.InitialMembers,
                $"has {members.Length} members, but must have 1, 3 or 5: "
                + "an even number tolerates no more failures than the odd number below it");
        }

        foreach (var duplicates in members.GroupBy(member => member.NodeId).Where(group => group.Count() > 1))
        {
            AddError(NodeSettings.InitialMembers, $"has {duplicates.Count()} entries with id {duplicates.Key}");
        }

        foreach (var duplicates in members.GroupBy(member => member.RaftAddress).Where(group => group.Count() > 1))
        {
            AddError(NodeSettings.InitialMembers, $"has {duplicates.Count()} entries with address {duplicates.Key}");
        }

        foreach (var wildcard in members.Where(member => member.RaftAddress.IsWildcard))
        {
            AddError(NodeSettings.InitialMembers, $"\"{wildcard}\" is a wildcard, which other nodes cannot dial");
        }

        if (FindOwnMember(options) is null)
        {
            AddError(NodeSettings.NodeId, $"is not in -initial-members, whose node ids are: {FormatIds(members)}");
        }
    }

    private void CheckTimings(PlacementDriverOptions options)
    {
        if (options.ElectionTimeoutMin >= options.ElectionTimeoutMax)
        {
            AddError(
                NodeSettings.ElectionTimeoutMin,
                $"must be less than -election-timeout-max = {Quote(NodeSettings.ElectionTimeoutMax)}");
        }

        if (options.HeartbeatInterval * 2 > options.ElectionTimeoutMin)
        {
            AddError(
                NodeSettings.HeartbeatInterval,
                $"must be at most half of -election-timeout-min = {Quote(NodeSettings.ElectionTimeoutMin)}");
        }
    }

    private void CheckInitialClusterSettings(PlacementDriverOptions options)
    {
        var seed = options.Seed;
        if (seed.ReplicationFactor % 2 == 0)
        {
            AddError(
                NodeSettings.ReplicationFactor,
                "must be odd: an even number of replicas needs a larger majority than the odd number below it, "
                + "but tolerates only the same number of failures");
        }

        // The timeouts apply only to a new cluster. An existing node must be able to restart with its old flags.
        var isExistingNode = Directory.Exists(options.NodeDirectory);
        if (isExistingNode)
        {
            return;
        }

        CheckTimeoutOrder(NodeSettings.UnhealthyAfter, seed.UnhealthyAfterMs, NodeSettings.DownAfter, seed.DownAfterMs);
        CheckTimeoutOrder(NodeSettings.DownAfter, seed.DownAfterMs, NodeSettings.ForgottenAfter, seed.ForgottenAfterMs);
    }

    private void CheckTimeoutOrder(Setting earlier, long earlierMs, Setting later, long laterMs)
    {
        // Report only explicit values. If a default is shorter than the preceding timeout, the cluster still waits for
        // that timeout: for example, a worker is never down before it is unhealthy.
        if (laterMs < earlierMs && values[later].IsExplicit)
        {
            AddError(later, $"must be at least -{earlier.Flag} = {Quote(earlier)}");
        }
    }

    // Unlike IsExplicit, this is false for a setting that the operator has set to "".
    private bool HasText(Setting setting) => !string.IsNullOrWhiteSpace(values[setting].Text);

    private static Member? FindOwnMember(PlacementDriverOptions options) =>
        options.InitialMembers.FirstOrDefault(member => member.NodeId == options.NodeId);

    private static string FormatIds(ImmutableArray<Member> members) => string.Join(", ", members.Select(member => member.NodeId));

    private string Quote(Setting setting) => SettingErrors.Quote(values[setting]);

    private void AddError(Setting setting, string rule) => errors.Add(values[setting], rule);
}
