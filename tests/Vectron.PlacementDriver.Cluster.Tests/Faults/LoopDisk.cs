namespace Vectron.PlacementDriver.Cluster.Tests.Faults;

/// <summary>
/// A separate file system for one node: ext4 in a sparse image on a small tmpfs. A test can fill it, freeze it, make it
/// read-only, or cause write errors by filling the tmpfs below it.
/// </summary>
internal sealed class LoopDisk : IAsyncDisposable
{
    private const int ImageMegabytes = 192;

    private readonly string below;

    private LoopDisk(string folder)
    {
        below = Path.Combine(folder, "below");
        Folder = Path.Combine(folder, "disk");
    }

    /// <summary>Mounts a trial disk and returns why that failed, or null if loop disks work here.</summary>
    public static async Task<string?> GetSkipReasonAsync()
    {
        if (Shell.WhyNot("mkfs.ext4", "fsfreeze") is { } missing)
        {
            return missing;
        }

        var folder = Directory.CreateTempSubdirectory("vectron-disk-");
        try
        {
            await (await MountAsync(folder.FullName)).DisposeAsync();
            folder.Delete(recursive: true);
            return null;
        }
        catch (InvalidOperationException exception)
        {
            return $"needs loop-mounted file systems: {exception.Message}";
        }
    }

    /// <summary>Where the file system is mounted.</summary>
    public string Folder { get; }

    private string Image => Path.Combine(below, "image");

    private string Copy => below + ".copy";

    private string Filler => Path.Combine(Folder, "filler");

    private string BackingFiller => Path.Combine(below, "filler");

    public static async Task<LoopDisk> MountAsync(string folder)
    {
        var disk = new LoopDisk(folder);
        _ = Directory.CreateDirectory(disk.below);
        _ = Directory.CreateDirectory(disk.Folder);
        await Shell.RunAsync($"mount -t tmpfs -o size={ImageMegabytes + 32}m tmpfs {disk.below}");
        await Shell.RunAsync($"truncate -s {ImageMegabytes}M {disk.Image}");
        await Shell.RunAsync($"mkfs.ext4 -q -m 0 {disk.Image}");
        await disk.MountImageAsync();
        return disk;
    }

    /// <summary>Leaves less free space than the log's reserve.</summary>
    public void Fill() => FillUpTo(4L << 20);

    /// <summary>Fills the disk until at most this many bytes are free.</summary>
    public void FillUpTo(long room)
    {
        while (Room > room)
        {
            FillMore();
        }
    }

    /// <summary>The number of free bytes.</summary>
    public long Room => new DriveInfo(Folder).AvailableFreeSpace;

    /// <summary>Uses up another MiB.</summary>
    public void FillMore()
    {
        using var file = new FileStream(Filler, FileMode.Append);
        file.Write(new byte[1 << 20]);
    }

    public void Free() => File.Delete(Filler);

    /// <summary>Blocks all writes until the disk is thawed.</summary>
    public Task FreezeAsync() => Shell.RunAsync($"fsfreeze -f {Folder}");

    public Task ThawAsync() => Shell.RunAsync($"fsfreeze -u {Folder}");

    /// <summary>
    /// Fills the tmpfs below the image, so that writes to new blocks fail with EIO when the kernel flushes them.
    /// </summary>
    public void FillBackingStore()
    {
        using var file = File.Create(BackingFiller);
        var block = new byte[1 << 16];
        try
        {
            while (true)
            {
                file.Write(block);
                file.Flush();
            }
        }
        catch (IOException)
        {
            // The tmpfs is full, as intended.
        }
    }

    /// <summary>Repairs the file system. Its node must have exited.</summary>
    public async Task RepairAsync()
    {
        File.Delete(BackingFiller);
        await UnmountAsync(Folder);
        await CopyAsync();
        await RestoreCopyAsync();
        _ = await Shell.TryAsync($"fsck.ext4 -y {Image}");
        await MountImageAsync();
    }

    /// <summary>Copies the device's current content, without the data that the kernel has not written yet.</summary>
    public Task CopyAsync() => Shell.RunAsync($"cp --sparse=always {Image} {Copy}");

    /// <summary>
    /// Restores the copy from <see cref="CopyAsync"/> to simulate a power failure. The node must have exited.
    /// </summary>
    public async Task RevertAsync()
    {
        await UnmountAsync(Folder);
        await RestoreCopyAsync();
        await MountImageAsync();
    }

    /// <summary>Triggers an ext4 error, which remounts the file system read-only.</summary>
    public async Task TurnReadOnlyAsync()
    {
        var device = (await Shell.TryAsync($"findmnt -n -o SOURCE {Folder}")).Output.Trim();
        await File.WriteAllTextAsync($"/sys/fs/ext4/{Path.GetFileName(device)}/trigger_fs_error", "1");
    }

    public async ValueTask DisposeAsync()
    {
        // Unmount lazily, so that the mounts disappear even if something still holds them.
        _ = await Shell.TryAsync($"umount -l {Folder}");
        _ = await Shell.TryAsync($"umount -l {below}");
    }

    // Restore into a new file. Another process's mount namespace may keep the old file system alive even though umount
    // succeeded. Mounting the old image again would reuse that file system and its loop device, which may still be
    // read-only.
    private async Task RestoreCopyAsync()
    {
        File.Delete(Image);
        await Shell.RunAsync($"cp --sparse=always {Copy} {Image}");
        File.Delete(Copy);
    }

    private static async Task UnmountAsync(string folder)
    {
        await Eventually.TrueAsync(
            async () => (await Shell.TryAsync($"umount {folder}")).Code == 0,
            () => $"{folder} should be unmounted, but is still in use");
    }

    private Task MountImageAsync() => Shell.RunAsync($"mount -o loop,errors=remount-ro {Image} {Folder}");
}
