volumes:
  data:
    x-skep:
      backup:
        target: offsite
        schedule: "0 3 * * *"
        mode: stop
        keep: {daily: 7, weekly: 4}
