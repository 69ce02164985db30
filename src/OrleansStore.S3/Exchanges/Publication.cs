namespace OrleansStore.S3.Exchanges;

/// <summary>The reason why a read needs no rights.</summary>
internal enum Publication
{
    /// <summary>There is none, so the rights of the caller decide.</summary>
    None,

    /// <summary>The policy or the ACL of the bucket allows it.</summary>
    ByBucket,

    /// <summary>The ACL of the object allows it. The handler checks that again, because a private object may have replaced it.</summary>
    ByObject,
}
