package org.skep.protocol;

/** Normalizes image references: {@code NAME[:TAG][@DIGEST]}. */
public final class ImageName {

    private ImageName() {}

    /** Appends {@code :latest} to a reference that has neither a tag nor a digest. */
    public static String tagged(String image) {
        boolean tagged = image.lastIndexOf(':') > image.lastIndexOf('/') || image.contains("@");
        return tagged || image.isEmpty() ? image : image + ":latest";
    }

    /** Applies {@link #tagged(String)} to a task's image. */
    public static TaskSpec tagged(TaskSpec spec) {
        String image = spec.getContainer().getImage();
        String tagged = tagged(image);
        return tagged.equals(image)
                ? spec
                : spec.toBuilder()
                        .setContainer(spec.getContainer().toBuilder().setImage(tagged))
                        .build();
    }

    /** Returns the reference as an engine lists it. */
    public static String shortForm(String image) {
        return tagged(image).replaceFirst("^((index\\.)?docker\\.io/)?(library/)?", "");
    }

    /** Returns the {@linkplain #shortForm short form} without the tag and the digest. An image ID stays unchanged. */
    public static String repository(String image) {
        return image.startsWith("sha256:") ? image : shortForm(image).replaceFirst("(:[^/@]*)?(@.*)?$", "");
    }
}
