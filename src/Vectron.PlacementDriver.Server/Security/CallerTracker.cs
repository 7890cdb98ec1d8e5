using System.Collections.Concurrent;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>Remembers when each credential was last let in by this node, for <c>access callers</c>.</summary>
internal sealed class CallerTracker
{
    /// <summary>Beyond this number, the certificates with the oldest uses are forgotten.</summary>
    internal const int MaxCertificates = 100_000;

    private readonly ConcurrentDictionary<TokenHash, Use> tokenUses = [];
    private readonly ConcurrentDictionary<Credential, Use> certificateUses = [];
    private readonly Lock trimming = new();
    private readonly Credentials credentials;
    private readonly TimeProvider time;
    private readonly long startUnixMs;

    public CallerTracker(Credentials credentials, TimeProvider time)
    {
        this.credentials = credentials;
        this.time = time;
        startUnixMs = NowUnixMs;
        credentials.TokensReplaced += ForgetWithdrawnTokens;
    }

    private long NowUnixMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Notes a call.</summary>
    public void RecordUse(Credential credential)
    {
        if (credential.Holder.Role != Role.Peer)
        {
            FindUse(credential).LastUnixMs = NowUnixMs;
        }
    }

    /// <summary>Counts a credential as in use until a long call, such as a watch, has ended.</summary>
    public async Task RecordUseUntilAsync(Credential credential, Task call)
    {
        var use = FindUse(credential);
        use.AddOpenCalls(1);
        try
        {
            await call;
        }
        finally
        {
            use.LastUnixMs = NowUnixMs;
            use.AddOpenCalls(-1);
        }
    }

    /// <summary>Lists the tokens in this node's list, and the certificates that have called it.</summary>
    public ListCallersResponse List(ListCallersRequest query)
    {
        var tokens = credentials.Tokens.Holders.Select(token => new Row(token.Value, token.Key, SerialNumber: ""));
        var certificates = certificateUses.Select(use => new Row(use.Key.Holder, Token: null, use.Key.SerialNumber)
        {
            Use = use.Value,
        });
        var rows = tokens.Concat(certificates)
            .Where(row => row.Holder.Role != Role.Peer && (query.Name is "" || row.Holder.IsMeantBy(query.Name)));

        // Sorting by name first spares the messages of a long list. The last name's rows are all kept.
        var names = rows.Select(row => row.Holder.Name).Order(StringComparer.Ordinal);
        var lastName = names.ElementAtOrDefault(query.Limit);
        var listed = rows.Where(row => lastName is null || string.CompareOrdinal(row.Holder.Name, lastName) <= 0);
        var answer = new ListCallersResponse { Credentials = { listed.Select(ToMessage) }, SinceUnixMs = startUnixMs };
        return CallerLists.Merge([answer], query.Limit);
    }

    private CallerCredential ToMessage(Row row)
    {
        var use = row.Token is { } hash ? tokenUses.GetValueOrDefault(hash) : row.Use;
        var message = new CallerCredential
        {
            Role = Identity.FormatRoles(row.Holder.Role),
            Name = row.Holder.Name,
            Kind = row.Token is null ? "certificate" : "token",
            Id = row.Token?.Prefix ?? row.SerialNumber,
            LastUsedUnixMs = use is { IsOpen: true } ? NowUnixMs : use?.LastUnixMs ?? 0,
        };
        if (use is not null)
        {
            message.IssuedUnixMs = use.IssuedUnixMs;
        }

        return message;
    }

    private Use FindUse(Credential credential)
    {
        if (credential.Token is { } hash)
        {
            return tokenUses.GetOrAdd(hash, static (_, issued) => new Use(issued), credential.IssuedUnixMs);
        }

        if (certificateUses.TryGetValue(credential, out var use))
        {
            return use;
        }

        MakeRoomForCertificate();
        return certificateUses.GetOrAdd(credential, static key => new Use(key.IssuedUnixMs));
    }

    private void MakeRoomForCertificate()
    {
        lock (trimming)
        {
            if (certificateUses.Count < MaxCertificates)
            {
                return;
            }

            var idle = certificateUses.Where(use => !use.Value.IsOpen).OrderBy(use => use.Value.LastUnixMs);
            foreach (var use in idle.Take(MaxCertificates / 10))
            {
                certificateUses.TryRemove(use);
            }
        }
    }

    private void ForgetWithdrawnTokens()
    {
        var holders = credentials.Tokens.Holders;
        foreach (var use in tokenUses.Where(use => !holders.ContainsKey(use.Key)))
        {
            tokenUses.TryRemove(use);
        }
    }

    private readonly record struct Row(Identity Holder, TokenHash? Token, string SerialNumber)
    {
        public Use? Use { get; init; }
    }

    private sealed class Use(long issuedUnixMs)
    {
        private int openCalls;

        public long IssuedUnixMs => issuedUnixMs;

        public long LastUnixMs { get; set; }

        public bool IsOpen => Volatile.Read(ref openCalls) > 0;

        public void AddOpenCalls(int count) => Interlocked.Add(ref openCalls, count);
    }
}
