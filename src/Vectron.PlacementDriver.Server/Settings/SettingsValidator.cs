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

        CheckListeners(options, isInsecure);
        CheckSecurity(options);
        CheckAdvertisedAddresses(options);
        CheckMembers(options);
        CheckReachability(options);
        CheckTimings(options);
        CheckInitialClusterSettings(options);
        CheckBackups(options);
    }

    private void CheckBackups(PlacementDriverOptions options)
    {
        var hasSchedule = values[NodeSettings.BackupInterval].IsExplicit || values[NodeSettings.BackupKeep].IsExplicit;
        if (options.BackupDirectory is null && hasSchedule)
        {
            errors.Warnings.Add("no backups are taken, because -backup-dir is not set");
        }
    }

    private void CheckInitialClusterSettings(PlacementDriverOptions options)
    {
        if (options.Seed.ReplicationFactor % 2 == 0)
        {
            AddError(NodeSettings.ReplicationFactor, "must be odd: an even number of replicas needs a larger majority than the odd number below it, but tolerates only the same number of failures");
        }

        // These settings apply only to a new cluster. Skip the check for an existing node, so that it can always
        // restart with its old flags.
        if (!Directory.Exists(options.NodeDirectory))
        {
            CheckTimeoutOrder(NodeSettings.UnhealthyAfter, options.Seed.UnhealthyAfterMs, NodeSettings.DownAfter, options.Seed.DownAfterMs);
            CheckTimeoutOrder(NodeSettings.DownAfter, options.Seed.DownAfterMs, NodeSettings.ForgottenAfter, options.Seed.ForgottenAfterMs);
        }
    }

    private void CheckTimeoutOrder(Setting shorter, long shorterMs, Setting longer, long longerMs)
    {
        // Report only explicit values: a default that is shorter than the preceding timeout is harmless.
        if (longerMs < shorterMs && values[longer].IsExplicit)
        {
            AddError(longer, $"must be at least -{shorter.Flag} = {SettingErrors.Quote(values[shorter].Text)}");
        }
    }

    private void CheckListeners(PlacementDriverOptions options, bool isInsecure)
    {
        var listeners = new List<(Setting Setting, HostPort Address)>
        {
            (NodeSettings.GrpcAddr, options.GrpcListen),
            (NodeSettings.RaftAddr, options.RaftListen),
        };
        if (options is { HttpListen: { } http, HttpIsOptional: false })
        {
            listeners.Add((NodeSettings.HttpAddr, http));
        }

        for (var i = 0; i < listeners.Count; i++)
        {
            var (setting, address) = listeners[i];
            if (!address.IsLoopback && options.Tls is null && !isInsecure)
            {
                AddError(setting, "accepts plain text from other machines: turn on TLS (-tls-cert, -tls-key and -tls-ca), use localhost, or set -insecure if the network is trusted");
            }

            if (IsPlaceholder(address))
            {
                continue;
            }

            foreach (var (other, _) in listeners.Take(i).Where(earlier => earlier.Address.Overlaps(address)))
            {
                AddError(setting, $"clashes with -{other.Flag} = \"{values[other].Text}\": each needs a port of its own");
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

    private void CheckAdvertisedAddresses(PlacementDriverOptions options)
    {
        if (options.GrpcAdvertised.IsWildcard)
        {
            var given = values[NodeSettings.AdvertiseGrpcAddr];
            AddError(
                given.Text.Length > 0 ? NodeSettings.AdvertiseGrpcAddr : NodeSettings.GrpcAddr,
                "is a wildcard, which clients cannot dial: set the address for clients with -advertise-grpc-addr");
        }

        var advertised = values[NodeSettings.AdvertiseRaftAddr];
        if (options.RaftAdvertised.IsWildcard && advertised.Text.Length > 0)
        {
            AddError(NodeSettings.AdvertiseRaftAddr, "is a wildcard, which other nodes cannot dial");
            return;
        }

        var entry = FindOwnMember(options);
        if (entry is not null && entry.RaftAddress != options.RaftAdvertised && !IsPlaceholder(options.RaftAdvertised))
        {
            AddError(
                NodeSettings.AdvertiseRaftAddr,
                $"must equal this node's entry in -initial-members ({entry.RaftAddress}), which the other nodes dial");
        }
    }

    private void CheckMembers(PlacementDriverOptions options)
    {
        var members = options.InitialMembers;

        // The list is empty only if no entry could be read, and those errors have already been reported.
        if (members.Length is not (0 or 1 or 3 or 5))
        {
            AddError(
                NodeSettings.InitialMembers,
                $"has {members.Length} members, but must have 1, 3 or 5: an even number tolerates no more failures than the odd number below it");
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

        if (members.Length > 0 && FindOwnMember(options) is null)
        {
            AddError(NodeSettings.NodeId, $"is not in -initial-members, whose node ids are: {FormatIds(members)}");
        }
    }

    private void CheckReachability(PlacementDriverOptions options)
    {
        if (FindOwnMember(options) is not { } entry || IsPlaceholder(options.RaftListen))
        {
            return;
        }

        if (entry.RaftAddress.Port != options.RaftListen.Port && !values[NodeSettings.AdvertiseRaftAddr].IsExplicit)
        {
            AddError(
                NodeSettings.RaftAddr,
                $"listens on a different port than this node's entry in -initial-members ({entry.RaftAddress}); if a proxy or a port mapping is in between, set -advertise-raft-addr {entry.RaftAddress}");
        }

        if (options.InitialMembers.Length == 1)
        {
            return;
        }

        if (options.RaftListen.IsLoopback && !entry.RaftAddress.IsLoopback)
        {
            AddError(NodeSettings.RaftAddr, $"is reachable only from this machine, but the other nodes dial {entry.RaftAddress}");
        }

        if (entry.RaftAddress.IsLoopback && options.InitialMembers.Any(member => !member.RaftAddress.IsLoopback))
        {
            AddError(NodeSettings.InitialMembers, $"\"{entry}\" is a loopback address, which nodes on other machines cannot reach");
        }
    }

    private void CheckTimings(PlacementDriverOptions options)
    {
        if (options.ElectionTimeoutMin >= options.ElectionTimeoutMax)
        {
            AddError(
                NodeSettings.ElectionTimeoutMin,
                $"must be less than -election-timeout-max = \"{values[NodeSettings.ElectionTimeoutMax].Text}\"");
        }

        if (options.HeartbeatInterval * 2 > options.ElectionTimeoutMin)
        {
            AddError(
                NodeSettings.HeartbeatInterval,
                $"must be at most half of -election-timeout-min = \"{values[NodeSettings.ElectionTimeoutMin].Text}\"");
        }
    }

    // An address that could not be read has port 0, and its error has already been reported.
    private static bool IsPlaceholder(HostPort address) => address.Port == 0;

    private static Member? FindOwnMember(PlacementDriverOptions options) =>
        options.InitialMembers.FirstOrDefault(member => member.NodeId == options.NodeId);

    private static string FormatIds(ImmutableArray<Member> members) => string.Join(", ", members.Select(member => member.NodeId));

    private void AddError(Setting setting, string rule) => errors.Add(values[setting], rule);
}
